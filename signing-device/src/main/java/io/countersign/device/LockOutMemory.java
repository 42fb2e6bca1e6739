package io.countersign.device;

import io.countersign.device.internal.admission.LockOutTracker;
import io.countersign.device.internal.log.EventWriter;
import io.countersign.protocol.log.LogRecord;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The sender lock-outs recovered from an audit log, so that a restart neither shortens a lock-out
 * nor resets its backoff. Not thread-safe.
 */
public final class LockOutMemory implements Consumer<LogRecord> {
  private final Map<String, LockOutTracker.LastLockOut> bySender = new TreeMap<>();

  /**
   * Returns the snapshot topic of a lock-out entry, which names its sender; empty for other
   * entries.
   */
  public static Optional<String> sender(LogRecord record) {
    return record.kind().equals(EventWriter.LOCKED_OUT)
        ? Optional.of("locked out " + record.text("sender"))
        : Optional.empty();
  }

  @Override
  public void accept(LogRecord record) {
    if (record.kind().equals(EventWriter.LOCKED_OUT)) {
      bySender.put(
          record.text("sender"),
          new LockOutTracker.LastLockOut(
              (int) record.number("times"),
              record.at(),
              Duration.ofMillis(record.number("millis"))));
    }
  }

  /** Returns the latest lock-out of each sender. */
  Map<String, LockOutTracker.LastLockOut> senders() {
    return Map.copyOf(bySender);
  }
}
