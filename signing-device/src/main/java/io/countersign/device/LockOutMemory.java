package io.countersign.device;

import io.countersign.protocol.log.LogRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The sender lock-outs recovered from an audit log, so that a restart neither shortens a lock-out nor resets its backoff. Not thread-safe.
 */
public final class LockOutMemory implements Consumer<LogRecord> {
  private final Map<String, Kept> bySender = new TreeMap<>();

  /**
   * A sender's latest lock-out.
   * @param times number of lock-outs so far
   * @param at its start
   */
  record Kept(int times, Instant at, Duration length) {
    /**
     * Returns the remaining time, capped at the full length in case the clock was set back.
     */
    Duration left(Instant now) {
      Duration left = Duration.between(now, at.plus(length));
      return left.compareTo(length) > 0 ? length : left;
    }
  }

  /**
   * Returns the snapshot topic of a lock-out entry, which names its sender; empty for other entries.
   */
  public static Optional<String> sender(LogRecord record) {
    return record.kind().equals(DeviceRecords.LOCKED_OUT)
        ? Optional.of("locked out " + record.text("sender"))
        : Optional.empty();
  }

  @Override
  public void accept(LogRecord record) {
    if (record.kind().equals(DeviceRecords.LOCKED_OUT)) {
      bySender.put(
          record.text("sender"),
          new Kept(
              (int) record.number("times"),
              record.at(),
              Duration.ofMillis(record.number("millis"))));
    }
  }

  /**
   * Returns the latest lock-out of each sender.
   */
  Map<String, Kept> senders() {
    return Map.copyOf(bySender);
  }
}
