package io.countersign.protocol.guard;

import java.time.Duration;
import java.util.Map;

/**
 * The heartbeat state that a device persists, so that a restart does not reset its timers (I5).
 *
 * @param at when it was written
 * @param silence how long the device had run without hearing enough sources; counts towards erasing
 * @param counters the last accepted counter of each source
 * @param erased true, permanently, once the secrets were destroyed
 * @param held how much longer an alarm keeps the device disarmed, regardless of heartbeats
 * @param off the rest of the silence, such as downtime; never counts towards erasing
 * @param rebooted no longer used: always false
 */
public record Mark(
    Reading at,
    Duration silence,
    Map<String, Long> counters,
    boolean erased,
    Duration held,
    Duration off,
    boolean rebooted) {
  public Mark {
    counters = Map.copyOf(counters);
    if (silence.isNegative() || held.isNegative() || off.isNegative()) {
      throw new IllegalArgumentException("silence, hold and time off are never negative");
    }
  }

  /** Creates a mark without a hold or downtime. */
  public static Mark of(Reading at, Duration silence, Map<String, Long> counters, boolean erased) {
    return new Mark(at, silence, counters, erased, Duration.ZERO, Duration.ZERO, false);
  }

  /** Returns a copy with the given hold. A negative duration means none. */
  public Mark heldFor(Duration time) {
    Duration left = time.isNegative() ? Duration.ZERO : time;
    return new Mark(at, silence, counters, erased, left, off, rebooted);
  }

  /**
   * Returns the remaining hold. Across boots it subtracts the lesser of uptime and wall-clock time,
   * so neither a wrong date nor another host's uptime ends a hold.
   */
  public Duration heldAt(Reading now) {
    Duration ran = now.ranSince(at);
    Duration byWall = Reading.notNegative(Duration.between(at.wall(), now.wall()));
    boolean sameBoot = now.bootId().equals(at.bootId());
    Duration left = held.minus(sameBoot || ran.compareTo(byWall) < 0 ? ran : byWall);
    return left.isNegative() ? Duration.ZERO : left;
  }
}
