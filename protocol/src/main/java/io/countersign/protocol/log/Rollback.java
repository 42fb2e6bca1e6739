package io.countersign.protocol.log;

import java.io.IOException;
import java.time.Clock;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Proof that a log has lost entries: a head that its node signed and that the log does not contain.
 * The node records the proof and halts, and its log does not open until an operator accepts the
 * loss (I7, I9).
 *
 * @param missing the head that the node signed
 * @param signature the node's signature of that head, hexadecimal
 * @param shownBy name of the party that showed the head to the node
 * @param foundAt number of the log's last entry at that moment
 */
public record Rollback(LogHead missing, String signature, String shownBy, long foundAt) {
  /** Kind of entry: the node found the rollback and halted. */
  public static final String FOUND = "node-rolled-back";

  /** Kind of entry: an operator accepted the loss. */
  public static final String ACCEPTED = "node-rollback-accepted";

  /** Kind of entry: a placeholder for a lost entry. */
  public static final String LOST = "node-entry-lost";

  /** A placeholder takes 150 bytes, so this many take 15 GB. */
  private static final long MAX_LOST = 100_000_000;

  /** Parses an entry of kind {@link #FOUND}. Returns empty for other kinds. */
  public static Optional<Rollback> of(LogRecord record) {
    if (!record.kind().equals(FOUND)) {
      return Optional.empty();
    }
    return Optional.of(
        new Rollback(
            new LogHead(record.number("n"), record.text("hash")),
            record.text("signature"),
            record.text("shownBy"),
            record.number("foundAt")));
  }

  /**
   * Returns the rollback that keeps a stopped node's log from opening, if any.
   *
   * @param store closed afterwards
   */
  public static Optional<Rollback> pending(LogStore store, LogOwner owner, Clock clock)
      throws IOException {
    try (NodeLog log = NodeLog.openForRepair(store, owner, clock)) {
      return log.rollback();
    }
  }

  /**
   * Accepts the pending rollback of a stopped node, so that its log opens again. The numbers of the
   * lost entries are filled with placeholders first. The node's next head is then greater than the
   * missing one, so its witnesses go on recording, and no head up to it can halt the node again. An
   * interrupted call leaves the node halted and may be repeated.
   *
   * @param store is closed afterwards
   * @param user who decided, for the log
   * @param reason why, for the log
   * @return the accepted rollback; empty if none was pending, and then nothing is written
   * @throws IllegalArgumentException if implausibly many entries are lost
   */
  public static Optional<Rollback> accept(
      LogStore store, LogOwner owner, Clock clock, String user, String reason) throws IOException {
    try (NodeLog log = NodeLog.openForRepair(store, owner, clock)) {
      Optional<Rollback> pending = log.rollback();
      if (pending.isPresent()) {
        LogEntry accepted = pending.get().accepted(user, reason);
        fillUpTo(log, pending.get().missing().n());
        log.commit(List.of(accepted));
      }
      return pending;
    }
  }

  LogEntry accepted(String user, String reason) {
    return LogEntry.of(
        ACCEPTED, Map.of("n", missing.n(), "hash", missing.hash(), "user", user, "reason", reason));
  }

  static void fillUpTo(NodeLog log, long last) throws LogUnwritable {
    if (last - log.head().n() > MAX_LOST) {
      throw new IllegalArgumentException(
          "more than %s log entries are lost: restore a newer copy of the folder, or revoke the node"
              .formatted(MAX_LOST));
    }
    LogEntry lost = LogEntry.of(LOST, Map.of());
    while (log.head().n() < last) {
      int count = (int) Math.min(LogLimits.BATCH_RECORDS, last - log.head().n());
      log.commit(Collections.nCopies(count, lost));
    }
  }

  /** Returns the cause of the halt, in one sentence. */
  public String cause(String node) {
    return ("%s signed that its log had entry %s, and this log (%s entries) does not contain that"
            + " entry, as %s showed: the folder was rolled back to an older copy, or a copy of it"
            + " ran elsewhere")
        .formatted(node, missing.n(), foundAt, shownBy);
  }

  /** Returns the operator's choices, in one sentence. */
  public static String remedy() {
    return "The node stays halted: put back its newest folder, or accept the loss with"
        + " 'countersign node accept-rollback'";
  }

  LogEntry entry() {
    return LogEntry.of(
        FOUND,
        Map.of(
            "n", missing.n(),
            "hash", missing.hash(),
            "signature", signature,
            "shownBy", shownBy,
            "foundAt", foundAt));
  }
}
