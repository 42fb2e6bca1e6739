package io.countersign.deploy.cluster.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.Role;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class QuietStartTest {
  private static Duration delay(Duration left) {
    return QuietStart.settings(Role.DEVICE, left)
        .getDuration("akka.cluster.periodic-tasks-initial-delay");
  }

  @Test
  void aNodeWaitsForTheTimeThatIsLeftUpToALimit() {
    assertThat(delay(Duration.ofSeconds(9))).hasSeconds(9);
    assertThat(delay(Duration.ofDays(1))).isEqualTo(QuietStart.LONGEST);
  }

  @Test
  void coordinatorsAndNodesThatStartLaterDoNotWait() {
    assertThat(QuietStart.settings(Role.COORDINATOR, Duration.ofSeconds(9)).isEmpty()).isTrue();
    assertThat(QuietStart.settings(Role.DEVICE, Duration.ofSeconds(-9)).isEmpty()).isTrue();
  }
}
