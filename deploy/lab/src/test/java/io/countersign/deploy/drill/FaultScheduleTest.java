package io.countersign.deploy.drill;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class FaultScheduleTest {
  @Test
  void whoIsStoppedSleepsPastHisLimitAndTheSameSeedTellsTheSame() {
    for (int seed = 0; seed < 500; seed++) {
      FaultSchedule stop = FaultSchedule.of(Kind.STOP, new SplittableRandom(seed));
      assertThat(stop)
          .as("seed " + seed)
          .isEqualTo(FaultSchedule.of(Kind.STOP, new SplittableRandom(seed)));
      assertThat(stop.first()).as("seed " + seed).isLessThan(FaultSchedule.DISARM_LEAST);
      assertThat(stop.second())
          .as("seed " + seed)
          .isGreaterThan(FaultSchedule.DISARM_MOST)
          .matches(at -> at < FaultSchedule.ERASE_LEAST || at > FaultSchedule.ERASE_MOST);
      FaultSchedule clock = FaultSchedule.of(Kind.CLOCK, new SplittableRandom(seed));
      assertThat(Math.abs(clock.seconds())).as("seed " + seed).isBetween(3600L, 43_200L);
      assertThat(clock.away()).as("seed " + seed).isLessThan(FaultSchedule.ERASE_LEAST - 1000);
    }
  }
}
