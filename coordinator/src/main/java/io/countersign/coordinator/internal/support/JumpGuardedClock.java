package io.countersign.coordinator.internal.support;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;

/**
 * The wall clock, but that it is not believed at once when it is set ahead while the coordinator
 * runs: a wrong date for a moment must not end requests that were accepted (I6). What it is at the
 * start is believed: the machine may have been off for as long. Thread: safe for concurrent use.
 */
public final class JumpGuardedClock implements InstantSource {
  /** A clock that is ahead for so long is right, or nobody minds. */
  static final Duration PATIENCE = Duration.ofHours(1);

  private static final Duration SKEW = Duration.ofMinutes(2);

  private final Clock wall;
  private final InstantSource monotonicClock;
  private Duration believed;

  /** Since when the wall clock is further ahead, by the steady time. */
  private @Nullable Instant aheadSince;

  public JumpGuardedClock(Clock wall, InstantSource monotonicClock) {
    this.wall = wall;
    this.monotonicClock = monotonicClock;
    this.believed = Duration.between(monotonicClock.instant(), wall.instant());
  }

  @Override
  public synchronized Instant instant() {
    Instant now = monotonicClock.instant();
    Duration seen = Duration.between(now, wall.instant());
    Instant since = aheadSince == null ? now : aheadSince;
    boolean ahead = seen.compareTo(believed.plus(SKEW)) > 0;
    if (ahead && now.isBefore(since.plus(PATIENCE))) {
      aheadSince = since;
    } else {
      aheadSince = null;
      believed = seen;
    }
    return now.plus(believed);
  }
}
