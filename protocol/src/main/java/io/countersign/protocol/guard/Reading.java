package io.countersign.protocol.guard;

import java.time.Duration;
import java.time.Instant;

/**
 * A reading of a device's clocks. The boot clock is authoritative: it is monotonic, cannot be set,
 * and runs while the machine sleeps or the process is stopped. The wall clock never decides whether
 * a device is erased.
 *
 * @param boot time since the machine started, including sleep
 * @param bootId identifies one boot of the machine
 * @param wall the wall-clock time, which is not trusted
 */
public record Reading(Duration boot, String bootId, Instant wall) {

  /**
   * Returns the time since an earlier reading, never negative. Across a reboot it uses the wall
   * clock, but at least the current uptime, so setting the wall clock back can hide only downtime.
   */
  public Duration since(Reading earlier) {
    if (bootId.equals(earlier.bootId())) {
      return notNegative(boot.minus(earlier.boot()));
    }
    Duration byWall = notNegative(Duration.between(earlier.wall(), wall));
    return byWall.compareTo(boot) > 0 ? byWall : boot;
  }

  /**
   * Returns the part of {@link #since} that the boot clock alone proves: across a reboot, the
   * uptime.
   */
  public Duration ranSince(Reading earlier) {
    return bootId.equals(earlier.bootId()) ? since(earlier) : boot;
  }

  static Duration notNegative(Duration duration) {
    return duration.isNegative() ? Duration.ZERO : duration;
  }
}
