package io.countersign.service.internal.node;

import io.countersign.deploy.config.internal.Section;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * The time since a coordinator last confirmed that the service has the ring's latest record. A
 * later one may have withdrawn a caller's rights, so the service does not rely on it for ever.
 * Thread-safe.
 */
final class RecordAge {
  private static final Duration DEFAULT_LIMIT = Duration.ofMinutes(15);

  private final LongSupplier nanoTime;
  private volatile long confirmed;
  private volatile Duration limit = DEFAULT_LIMIT;

  RecordAge(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.confirmed = nanoTime.getAsLong();
  }

  /** Reads the limit from the block {@code service.policy}. */
  static Duration limit(Section policy) {
    return policy.duration(
        "confirm-within", DEFAULT_LIMIT, Duration.ofSeconds(5), Duration.ofDays(30));
  }

  void limitTo(Duration most) {
    limit = most;
  }

  void confirm() {
    confirmed = nanoTime.getAsLong();
  }

  Duration limit() {
    return limit;
  }

  boolean isOverdue() {
    return age().compareTo(limit) > 0;
  }

  Duration age() {
    return Duration.ofNanos(nanoTime.getAsLong() - confirmed);
  }
}
