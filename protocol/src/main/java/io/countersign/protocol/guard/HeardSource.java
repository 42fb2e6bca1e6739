package io.countersign.protocol.guard;

import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Duration;

/**
 * The clock offset and last heartbeat time of a source heard since the device started (I5).
 * Immutable.
 *
 * <p>The first heartbeat of an incarnation fixes the offset between the source's clock and the
 * device's boot clock. It must be within a minute of the wall clock, and any lag beyond a quarter
 * of {@code disarm-after} counts as delay rather than offset. Later heartbeats are timed with that
 * offset, which moves by at most {@link #DRIFT} each.
 *
 * @param offset source clock minus boot clock, as if the first heartbeat had arrived instantly
 * @param delay extra age added to its heartbeats
 * @param at when it issued its last heartbeat, by the boot clock
 */
record HeardSource(Octets life, Duration offset, Duration delay, Duration at) {
  /** Maximum deviation of a heartbeat from the expected source time. */
  private static final Duration TOLERANCE = Duration.ofSeconds(5);

  /**
   * Divisor of {@code disarm-after}: the largest lag attributed to the source's clock, and so the
   * most that an attacker gains by delaying all heartbeats.
   */
  private static final int BEHIND = 4;

  /** Maximum correction of the offset per heartbeat. */
  private static final Duration DRIFT = Duration.ofMillis(1);

  /**
   * Returns the state after the first heartbeat of an incarnation.
   *
   * @throws BeatRefused {@code beat:time}
   */
  static HeardSource first(Beat beat, Reading now, Duration disarmAfter) throws BeatRefused {
    return first(beat, now, disarmAfter, Duration.ZERO);
  }

  /**
   * Returns the state after a further heartbeat.
   *
   * @throws BeatRefused {@code beat:time}
   */
  HeardSource next(Beat beat, Reading now, Duration disarmAfter) throws BeatRefused {
    if (!life.equals(beat.life())) {
      return first(beat, now, disarmAfter);
    }
    Duration apart = offset(beat, now).minus(offset);
    if (apart.compareTo(TOLERANCE.negated()) < 0
        && now.boot().minus(at).compareTo(disarmAfter) >= 0) {
      // Assume that its clock was set back. An attacker gains no more than from a source restart.
      return first(beat, now, disarmAfter, at);
    }
    if (apart.compareTo(TOLERANCE.negated()) < 0) {
      throw new BeatRefused(
          "beat:time", beat.source() + " sent this " + apart.negated() + " ago: it was held back");
    }
    if (apart.compareTo(TOLERANCE) > 0) {
      // Newer than the offset allows, so the heartbeat that fixed the offset was delayed.
      return first(beat, now, disarmAfter, at);
    }
    Duration step = apart.compareTo(DRIFT) > 0 ? DRIFT : apart;
    Duration followed = offset.plus(step.compareTo(DRIFT.negated()) < 0 ? DRIFT.negated() : step);
    Duration left = Reading.notNegative(delay.minus(Reading.notNegative(followed.minus(offset))));
    Duration issued = sinceEpoch(beat).minus(followed).minus(left);
    return new HeardSource(life, followed, left, within(at, issued, now.boot()));
  }

  /**
   * Fixes the source's clock offset and dates the heartbeat at its issue time. A slow clock and a
   * delayed heartbeat look alike, so only a small lag is attributed to the clock.
   */
  private static HeardSource first(Beat beat, Reading now, Duration disarmAfter, Duration least)
      throws BeatRefused {
    beat.requireSameTime(now);
    Duration age = beat.age(now);
    Duration issued = now.boot().minus(Reading.notNegative(age));
    Duration delay = Reading.notNegative(age.minus(disarmAfter.dividedBy(BEHIND)));
    return new HeardSource(
        beat.life(), offset(beat, now), delay, within(least, issued, now.boot()));
  }

  private static Duration offset(Beat beat, Reading now) {
    return sinceEpoch(beat).minus(now.boot());
  }

  private static Duration sinceEpoch(Beat beat) {
    return Duration.ofMillis(beat.issued());
  }

  private static Duration within(Duration least, Duration value, Duration most) {
    if (value.compareTo(most) > 0) {
      return most;
    }
    return value.compareTo(least) < 0 ? least : value;
  }
}
