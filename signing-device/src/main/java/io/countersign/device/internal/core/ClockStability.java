package io.countersign.device.internal.core;

import io.countersign.protocol.evidence.SignedRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Measures how long the wall clock has advanced in step with the monotonic clock. Forgotten
 * requests stay refused, so the device drops expired ones only after an hour without a clock jump.
 * That gives an operator or a time service time to correct a wrong clock. Immutable.
 *
 * @param first the first reading since the last jump; empty before the first tick
 * @param steady time elapsed since that reading
 */
public record ClockStability(Optional<Reading> first, Duration steady) {
  /** The clock skew that the protocol tolerates everywhere. */
  private static final Duration SKEW = Duration.ofSeconds(SignedRequest.CLOCK_SKEW_SECONDS);

  private static final Duration TRUSTED_AFTER = Duration.ofHours(1);

  public static final ClockStability NONE = new ClockStability(Optional.empty(), Duration.ZERO);

  /**
   * A simultaneous reading of both clocks.
   *
   * @param monotonic time since an arbitrary origin in this process
   */
  public record Reading(Instant wall, Duration monotonic) {}

  /** Adds a reading. Restarts the measurement if a clock jumped. */
  public ClockStability and(Reading reading) {
    return first
        .filter(begun -> inStep(begun, reading))
        .map(begun -> new ClockStability(first, reading.monotonic().minus(begun.monotonic())))
        .orElseGet(() -> new ClockStability(Optional.of(reading), Duration.ZERO));
  }

  public boolean isTrusted() {
    return steady.compareTo(TRUSTED_AFTER) >= 0;
  }

  private static boolean inStep(Reading begun, Reading now) {
    Duration wall = Duration.between(begun.wall(), now.wall());
    Duration monotonic = now.monotonic().minus(begun.monotonic());
    return wall.minus(monotonic).abs().compareTo(SKEW) <= 0;
  }
}
