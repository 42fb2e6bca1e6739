package io.countersign.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DowningDeadlinesTest {
  private final DowningDeadlines<String> lost =
      new DowningDeadlines<>(Duration.ofSeconds(60), Duration.ofSeconds(5));

  private static Duration at(int second) {
    return Duration.ofSeconds(second);
  }

  @Test
  void aLostMemberIsGivenUpAfterALongTimeWhileNobodyWaits() {
    lost.lost(Set.of("amber"), false, at(0));
    lost.lost(Set.of("amber"), false, at(30));
    assertThat(lost.due(at(59))).isEmpty();
    assertThat(lost.due(at(60))).containsExactly("amber");
    assertThat(lost.due(at(200))).isEmpty();
  }

  @Test
  void oneThatIsHeardAgainIsWaitedForAnew() {
    lost.lost(Set.of("amber"), false, at(0));
    lost.lost(Set.of(), false, at(50));
    assertThat(lost.due(at(100))).isEmpty();
    lost.lost(Set.of("amber"), false, at(100));
    assertThat(lost.due(at(159))).isEmpty();
  }

  @Test
  void allAreGivenUpSoonOnceSomebodyWaitsToComeBack() {
    lost.lost(Set.of("amber"), false, at(0));
    lost.lost(Set.of("amber", "basalt"), false, at(20));
    lost.lost(Set.of("amber", "basalt"), true, at(58));
    lost.lost(Set.of("amber", "basalt"), true, at(59));
    assertThat(lost.due(at(59))).isEmpty();
    assertThat(lost.due(at(60))).as("never later than before").containsExactly("amber");
    assertThat(lost.due(at(62))).isEmpty();
    assertThat(lost.due(at(63))).containsExactly("basalt");
  }

  @Test
  void nobodyIsGivenUpAtOnceWhenThatIsAllowedAgain() {
    lost.lost(Set.of("amber"), false, at(0));
    lost.hold(at(70));
    lost.lost(Set.of("amber"), true, at(71));
    assertThat(lost.due(at(89))).isEmpty();
    assertThat(lost.due(at(90))).containsExactly("amber");
  }
}
