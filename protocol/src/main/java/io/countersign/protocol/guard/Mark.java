package io.countersign.protocol.guard;

import java.time.Duration;
import java.util.Map;

/**
 * What a device remembers of its heartbeat across restarts, so that none resets the clock (I5).
 *
 * @param at when it was written
 * @param silence how long the device had run without hearing enough sources; counts towards erasing
 * @param counters the last counter of each source that was accepted
 * @param erased whether the secrets were destroyed; it is never undone
 * @param held how long the device stays disarmed yet whatever it hears (M29)
 * @param off the rest of its silence, such as time switched off; never counts towards erasing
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

  /** A mark of a device that is not held. */
  public static Mark of(Reading at, Duration silence, Map<String, Long> counters, boolean erased) {
    return new Mark(at, silence, counters, erased, Duration.ZERO, Duration.ZERO, false);
  }

  /** The same of a device that is held; a time that is over is none. */
  public Mark heldFor(Duration time) {
    Duration left = time.isNegative() ? Duration.ZERO : time;
    return new Mark(at, silence, counters, erased, left, off, rebooted);
  }

  /**
   * How long it is held yet. Across boots, time has gone by only as far as both clocks say so:
   * neither a wrong date nor the uptime of another host ends a hold.
   */
  public Duration heldAt(Reading now) {
    Duration ran = now.ranSince(at);
    Duration byWall = Reading.notNegative(Duration.between(at.wall(), now.wall()));
    boolean sameBoot = now.bootId().equals(at.bootId());
    Duration left = held.minus(sameBoot || ran.compareTo(byWall) < 0 ? ran : byWall);
    return left.isNegative() ? Duration.ZERO : left;
  }
}
