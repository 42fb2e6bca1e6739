package io.countersign.coordinator.internal.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import org.junit.jupiter.api.Test;

/** Tests which changes of the wall clock {@link JumpGuardedClock} follows. */
class JumpGuardedClockTest {
  private static final Instant START = Instant.parse("2026-12-23T12:00:00Z");

  private Duration passed = Duration.ZERO;
  private Duration set = Duration.ZERO;

  private final JumpGuardedClock clock =
      new JumpGuardedClock(
          new Clock() {
            @Override
            public ZoneOffset getZone() {
              return ZoneOffset.UTC;
            }

            @Override
            public Clock withZone(java.time.ZoneId zone) {
              return this;
            }

            @Override
            public Instant instant() {
              return START.plus(passed).plus(set);
            }
          },
          () -> START.plus(passed));

  private Instant after(Duration more) {
    passed = passed.plus(more);
    return clock.instant();
  }

  @Test
  void believesAClockThatWasSetAheadOnlyAfterAnHour() {
    set = Duration.ofDays(2);
    assertThat(after(Duration.ofMinutes(1))).isEqualTo(START.plus(passed));
    assertThat(after(Duration.ofMinutes(59))).isEqualTo(START.plus(passed));
    assertThat(after(Duration.ofMinutes(1))).isEqualTo(START.plus(passed).plus(set));
  }

  @Test
  void followsItBackAtOnceAndBeginsToWaitAnew() {
    set = Duration.ofHours(-3);
    assertThat(after(Duration.ofMinutes(1))).isEqualTo(START.plus(passed).plus(set));
    set = Duration.ZERO;
    after(Duration.ofMinutes(50));
    set = Duration.ofHours(-3);
    after(Duration.ofMinutes(5));
    set = Duration.ZERO;
    assertThat(after(Duration.ofMinutes(50)))
        .isEqualTo(START.plus(passed).minus(Duration.ofHours(3)));
  }

  @Test
  void followsSmallCorrections() {
    set = Duration.ofSeconds(100);
    assertThat(after(Duration.ofMinutes(1))).isEqualTo(START.plus(passed).plus(set));
  }
}
