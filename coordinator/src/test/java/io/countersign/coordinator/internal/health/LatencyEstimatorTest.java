package io.countersign.coordinator.internal.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.coordinator.internal.health.LatencyEstimator.Kind;
import io.countersign.coordinator.internal.health.LatencyEstimator.Sample;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests when {@link LatencyEstimator} finds a device slow. */
class LatencyEstimatorTest {
  private static final Instant NOW = Instant.EPOCH;

  private LatencyEstimator latencies = LatencyEstimator.UNKNOWN;

  private void answers(String device, long millis) {
    answers(new Kind(device, "main", "Voting"), millis);
  }

  private void answers(Kind kind, long millis) {
    for (int i = 0; i < LatencyEstimator.ENOUGH; i++) {
      latencies = latencies.with(List.of(new Sample(kind, Duration.ofMillis(millis), false, NOW)));
    }
  }

  @Test
  void whoAlwaysAnswersJustBeforeTheDeadlineIsTakenLast() {
    answers("amber", 20);
    answers("basalt", 30);
    answers("cobalt", 1_900);

    assertThat(latencies.isAvoided("cobalt", NOW.plusSeconds(59))).isTrue();
    assertThat(latencies.isAvoided("cobalt", NOW.plusSeconds(60)))
        .as("it is tried again")
        .isFalse();
    assertThat(latencies.isAvoided("amber", NOW)).isFalse();
  }

  @Test
  void oneLostPacketDoesNotMakeADistantDeviceSlow() {
    answers("amber", 100);

    assertThat(latencies.slowThreshold(new Kind("amber", "main", "Voting")))
        .contains(Duration.ofMillis(450));
  }

  @Test
  void aRingThatIsSlowAsAWholeAvoidsNobody() {
    answers("amber", 900);
    answers("basalt", 1_500);
    answers("cobalt", 2_500);

    assertThat(List.of("amber", "basalt", "cobalt"))
        .noneMatch(device -> latencies.isAvoided(device, NOW));
  }

  @Test
  void anAgentFarSlowerThanTheOthersGetsNoExtraTimeAndAgentsEarnNoCredit() {
    answers(Kind.ofAgent("ada"), 400);
    answers(Kind.ofAgent("ben"), 2_000);

    assertThat(latencies.slowThreshold(Kind.ofAgent("ada"))).isPresent();
    assertThat(latencies.slowThreshold(Kind.ofAgent("ben"))).isEmpty();
    assertThat(latencies.avoided()).isEmpty();
    assertThat(latencies.credit()).isEqualTo(LatencyEstimator.UNKNOWN.credit());
  }

  @Test
  void littleTimesAreNoReason() {
    answers("amber", 5);
    answers("basalt", 5);
    answers("cobalt", 250);

    assertThat(latencies.isAvoided("cobalt", NOW)).isFalse();
  }
}
