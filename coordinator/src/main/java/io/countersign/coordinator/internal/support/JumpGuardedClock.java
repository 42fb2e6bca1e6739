package io.countersign.coordinator.internal.support;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;

/**
 * A wall clock that ignores a forward jump until the jump has lasted for {@link #CONFIRM_AFTER}, so
 * that a briefly wrong date does not expire accepted requests (I6). The time at startup is trusted,
 * because the machine may have been off for any length of time. Thread-safe.
 */
public final class JumpGuardedClock implements InstantSource {
  /** Time that a forward jump must last before it is accepted. */
  static final Duration CONFIRM_AFTER = Duration.ofHours(1);

  private static final Duration SKEW = Duration.ofMinutes(2);

  private final Clock wall;
  private final InstantSource monotonicClock;
  private Duration believed;

  /** Monotonic time at which the current forward jump was first seen. */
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
    if (ahead && now.isBefore(since.plus(CONFIRM_AFTER))) {
      aheadSince = since;
    } else {
      aheadSince = null;
      believed = seen;
    }
    return now.plus(believed);
  }
}
