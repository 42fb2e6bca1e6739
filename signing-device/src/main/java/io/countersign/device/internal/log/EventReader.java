package io.countersign.device.internal.log;

import io.countersign.device.internal.ledger.DeviceEvent;
import io.countersign.device.internal.ledger.DeviceEvent.Act;
import io.countersign.device.internal.ledger.DeviceEvent.HandedOut;
import io.countersign.device.internal.ledger.DeviceEvent.HopAnswered;
import io.countersign.device.internal.ledger.DeviceEvent.HopStarted;
import io.countersign.device.internal.ledger.DeviceEvent.Proved;
import io.countersign.device.internal.ledger.DeviceEvent.Vetoed;
import io.countersign.device.internal.ledger.DeviceEvent.Voted;
import io.countersign.device.internal.ledger.Slot;
import io.countersign.device.internal.refusal.Printable;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.delegation.Revocation;
import io.countersign.protocol.evidence.internal.oidc.JobRequests;
import io.countersign.protocol.internal.pause.Resume;
import io.countersign.protocol.internal.pause.SignedPause;
import io.countersign.protocol.internal.x509.RevokedEntry;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.thresholdrsa.HeaderHash;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol.Hop;
import io.countersign.protocol.wire.DeviceProtocol.Plan;
import io.countersign.protocol.wire.DeviceProtocol.Vote;
import io.countersign.protocol.wire.HeadWitness;
import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Decodes signing actions from the audit log. Embedded signatures are not verified again: they were
 * verified before they were written, and the log is signed by the device's own key.
 */
public final class EventReader {
  private static final Set<String> NOTICES =
      Set.of(
          EventWriter.STARTED,
          EventWriter.REFUSED,
          EventWriter.BAD_MESSAGE,
          EventWriter.OMITTED,
          EventWriter.LOCKED_OUT,
          EventWriter.THREAT,
          HeadWitness.WITNESS,
          HeadWitness.FORK_SEEN);

  /** Prefix of the entry kinds that the surrounding node writes. They do not affect the ledger. */
  private static final String NODE_PREFIX = "node-";

  private EventReader() {}

  /**
   * Returns the signing action in a log entry; empty for a notice.
   *
   * @throws IllegalStateException if this version cannot read the entry: a device that does not
   *     know what it did must not act
   */
  public static Optional<Act> read(LogRecord record) {
    boolean ofNode =
        record.kind().startsWith(NODE_PREFIX) && !record.kind().equals(EventWriter.CRL);
    if (NOTICES.contains(record.kind()) || ofNode) {
      return Optional.empty();
    }
    try {
      return Optional.of(act(record));
    } catch (IllegalArgumentException | EvidenceException e) {
      throw unreadable(record, e);
    }
  }

  static IllegalStateException unreadable(LogRecord record, RuntimeException cause) {
    return new IllegalStateException(
        "record "
            + record.n()
            + " of the device's log ("
            + Printable.of(record.kind())
            + ") cannot be read by this program: "
            + cause.getMessage()
            + ". Run the version that wrote it, or a later one",
        cause);
  }

  private static Act act(LogRecord record) {
    if (record.kind().equals(EventWriter.PAUSE)) {
      return new DeviceEvent.PauseNoted(
          SignedPause.read(record.text(EventWriter.PAUSE)), Optional.empty(), 0);
    }
    if (record.kind().equals(EventWriter.RESUME)) {
      String text = record.text(EventWriter.RESUME);
      var _ = Resume.read(text);
      return new DeviceEvent.PauseNoted(
          SignedPause.read(record.text(EventWriter.PAUSE)),
          Optional.of(text),
          record.number(EventWriter.CUTOFF));
    }
    if (record.kind().equals(EventWriter.REVOCATION)) {
      String text = record.text(EventWriter.REVOCATION);
      return new DeviceEvent.Revoked(Revocation.read(text), text);
    }
    if (record.kind().equals(EventWriter.CRL)) {
      return new DeviceEvent.CrlNoted(
          record.text("key"),
          new BigInteger(record.text("number")),
          octets(record, "digest"),
          record.texts("revoked").stream().map(RevokedEntry::parse).toList(),
          record.texts("expired").stream().map(serial -> new BigInteger(serial, 16)).toList());
    }
    Octets request = Octets.ofHex(record.request().orElse(""));
    if (record.kind().equals(EventWriter.VETO)) {
      return new Vetoed(signed(record, request), record.text("agent"), record.text("dissent"));
    }
    int attempt = number(record, "attempt");
    return switch (record.kind()) {
      case EventWriter.VOTE -> vote(record, request, attempt);
      case EventWriter.HANDOUT ->
          new HandedOut(
              request, attempt, header(record), votes(record.texts("votes")), entries(record));
      case EventWriter.HOP_START ->
          new HopStarted(
              request,
              attempt,
              header(record),
              number(record, "position"),
              octets(record, "earlier"),
              votes(record.texts("votes")));
      case EventWriter.HOP_ANSWER ->
          new HopAnswered(
              request,
              attempt,
              new Hop(
                  number(record, "device"),
                  octets(record, "y"),
                  octets(record, "proof"),
                  octets(record, "signature")));
      case EventWriter.PROOF -> new Proved(request, attempt, octets(record, "proof"));
      default -> throw new IllegalArgumentException("unknown kind");
    };
  }

  private static SignedRequest signed(LogRecord record, Octets request) {
    SignedRequest signed = parsed(record.text("signed"));
    if (!signed.id().equals(request)) {
      throw new IllegalArgumentException("its request has id " + signed.id());
    }
    return signed;
  }

  private static SignedRequest parsed(String text) {
    Jws jws = JobRequests.parse(text);
    SigningRequest parsed = Json.read("request", jws.payload().toByteArray(), SigningRequest.class);
    return new SignedRequest(jws, parsed, jws.payloadSha256());
  }

  private static Slot slot(LogRecord record) {
    return new Slot(
        parsed(record.text("mandate")),
        number(record, "slot"),
        number(record, "slots"),
        record.number("mandateEnd"),
        entries(record));
  }

  /** Returns the entries of a slice in a vote or handout, and otherwise none. */
  static List<String> entries(LogRecord record) {
    return record.has(EventWriter.ENTRIES) ? record.texts(EventWriter.ENTRIES) : List.of();
  }

  private static Voted vote(LogRecord record, Octets request, int attempt) {
    SignedRequest signed = signed(record, request);
    Plan plan =
        new Plan(
            attempt,
            record.text("mode"),
            octets(record, "key"),
            number(record, "epoch"),
            number(record, "row"),
            record.texts("signers").stream().map(Integer::valueOf).toList());
    return new Voted(
        signed,
        record.texts("approvals"),
        plan,
        header(record),
        number(record, "device"),
        octets(record, "signature"),
        record.has("ringRecord") ? record.number("ringRecord") : 0,
        record.at(),
        record.has("mandate") ? Optional.of(slot(record)) : Optional.empty());
  }

  private static HeaderHash header(LogRecord record) {
    return new HeaderHash(octets(record, "header"));
  }

  private static Octets octets(LogRecord record, String field) {
    return Octets.ofHex(record.text(field));
  }

  private static int number(LogRecord record, String field) {
    long number = record.number(field);
    if (number != (int) number) {
      throw new IllegalArgumentException(field + " is " + number);
    }
    return (int) number;
  }

  private static List<Vote> votes(List<String> texts) {
    return texts.stream().map(EventReader::vote).toList();
  }

  private static Vote vote(String text) {
    int colon = text.indexOf(':');
    return new Vote(
        Integer.parseInt(text, 0, Math.max(colon, 0), 10), Octets.ofHex(text.substring(colon + 1)));
  }
}
