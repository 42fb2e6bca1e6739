package io.countersign.agent.internal.factor;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ThrottleTest {
  private static final byte[] SUBJECT = {-1, -1};
  @TempDir Path folder;

  @Test
  void theWaitDoublesUpToAnHourAndRefusedTriesDoNotProlongIt() {
    Throttle throttle = new Throttle(folder.resolve("throttle"));
    Instant now = Instant.ofEpochSecond(1_800_000_000);
    List<Long> waits = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      assertThat(throttle.admit(SUBJECT, now)).isZero();
    }
    for (int i = 0; i < 70; i++) {
      assertThat(throttle.admit(SUBJECT, now)).isZero();
      waits.add(throttle.admit(SUBJECT, now));
      now = now.plusSeconds(waits.get(i));
      assertThat(throttle.admit(SUBJECT, now.minusSeconds(1))).isOne();
    }
    assertThat(waits).startsWith(30L, 60L, 120L, 240L, 480L, 960L, 1920L);
    assertThat(waits.subList(7, 70)).containsOnly(3600L);
    assertThat(throttle.admit(new byte[] {0, 1}, now.minusSeconds(1))).isZero();
    Instant later = now.plus(Duration.ofDays(1));
    assertThat(List.of(throttle.admit(SUBJECT, later), throttle.admit(SUBJECT, later)))
        .containsOnly(0L);
  }
}
