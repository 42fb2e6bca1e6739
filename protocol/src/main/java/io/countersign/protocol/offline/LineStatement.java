package io.countersign.protocol.offline;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.log.LogRecord;

/**
 * A coordinator's signed statement that a line is in its audit log (I7). An auditor can later look
 * for the line, and its absence proves misbehaviour. The log's seals would prove the same, but only
 * by disclosing other requests' lines in the batch.
 *
 * @param v version, 1
 * @param node name of the coordinator
 * @param line exactly as in the log, without the line feed
 */
public record LineStatement(int v, String node, String line) {
  static final String TYPE = "countersign-log-line+jws";
  private static final int VERSION = 1;
  private static final int MAX_CHARS = 64 * 1024;
  private static final String CHECK = "log";

  public LineStatement {
    if (v != VERSION) {
      throw new EvidenceException(
          CHECK, "a statement of version " + v + ", this program knows " + VERSION);
    }
  }

  /**
   * Signs a statement about a line, which must already be durable.
   *
   * @param serial of the coordinator's identity key
   */
  public static String sign(String node, String line, String serial, Jws.Signer identity) {
    byte[] payload = Json.write(new LineStatement(VERSION, node, line));
    return Jws.sign("ES256", TYPE, serial, payload, identity).text();
  }

  /**
   * Parses and verifies a statement.
   *
   * @throws EvidenceException {@code jws} or {@code log} if it is malformed; {@code log:signature}
   *     if no coordinator of the ring signed it; {@code log:revoked} if the signer is revoked
   */
  static LineStatement verified(String text, Ring ring) {
    Jws jws = Jws.parse(text, TYPE, MAX_CHARS);
    LineStatement statement = Json.read(CHECK, jws.payload().toByteArray(), LineStatement.class);
    Ring.Party coordinator =
        ring.party(statement.node())
            .filter(party -> party.role() == Role.COORDINATOR)
            .orElseThrow(() ->
                new EvidenceException(
                    "log:signature",
                    "'" + Name.printable(statement.node()) + "' is not a coordinator of the ring"));
    jws.verify("ES256", coordinator.serial(), coordinator::verify, "log:signature");
    if (coordinator.revoked()) {
      throw new EvidenceException(
          "log:revoked", "the coordinator " + coordinator.name() + " was revoked");
    }
    return statement;
  }

  static LineStatement unverified(String text) {
    return Json.read(
        CHECK, Jws.parse(text, TYPE, MAX_CHARS).payload().toByteArray(), LineStatement.class);
  }

  /** Parses the line. */
  LogRecord record() {
    try {
      return LogRecord.ofLine(line);
    } catch (IllegalArgumentException e) {
      throw new EvidenceException(CHECK, "the line is not a log entry: " + e.getMessage());
    }
  }
}
