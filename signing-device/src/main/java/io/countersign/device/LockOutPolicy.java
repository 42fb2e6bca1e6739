package io.countersign.device;

import java.time.Duration;

/**
 * The rule for locking a sender out of a device after repeated failures. The duration doubles with
 * each lock-out, up to a maximum.
 *
 * @param failures number of failures that trigger a lock-out; 0 disables lock-outs
 * @param within time window in which they are counted
 * @param first duration of the first lock-out
 * @param most maximum duration; this long without a failure resets the backoff
 */
public record LockOutPolicy(int failures, Duration within, Duration first, Duration most) {
  /** Upper bound of {@link #failures}. */
  public static final int MOST_FAILURES = 10_000;

  /** The default policy. */
  public static final LockOutPolicy DEFAULT =
      new LockOutPolicy(50, Duration.ofMinutes(10), Duration.ofSeconds(30), Duration.ofHours(1));

  /**
   * Validates the policy.
   *
   * @throws IllegalArgumentException naming what is out of range
   */
  public LockOutPolicy {
    if (failures < 0 || failures > MOST_FAILURES) {
      throw new IllegalArgumentException(
          "failures must be 0 to " + MOST_FAILURES + ", got " + failures);
    }
    if (within.isNegative() || within.isZero() || first.isNegative() || first.isZero()) {
      throw new IllegalArgumentException("within and first must be positive");
    }
    if (most.compareTo(first) < 0) {
      throw new IllegalArgumentException("most is " + most + ", less than first, " + first);
    }
  }
}
