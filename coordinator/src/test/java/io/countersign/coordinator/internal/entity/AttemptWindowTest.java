package io.countersign.coordinator.internal.entity;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.coordinator.internal.health.LatencyEstimator.Kind;
import io.countersign.coordinator.internal.health.LatencyEstimator.Sample;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/** Tests the window against a simulated device, with a client that never stops asking. */
class AttemptWindowTest {
  private static final Kind VOTE = new Kind("amber", "main", "Voting");
  private static final int DEADLINE_MILLIS = 2000;
  private static final int ATTEMPTS = 1000;

  private final AttemptWindow window = new AttemptWindow(64);

  private record Flight(long sent, long answered) {}

  private record Run(int late, long millis) {}

  private Run run(long workMillis, long roundTripMillis) {
    Queue<Flight> flights = new ArrayDeque<>();
    long now = 0;
    long free = 0;
    int late = 0;
    for (int done = 0; done < ATTEMPTS; done++) {
      while (flights.size() < window.size()) {
        free = Math.max(free, now) + workMillis;
        flights.add(new Flight(now, free + roundTripMillis));
      }
      Flight first = flights.remove();
      now = first.answered();
      late += now - first.sent() > DEADLINE_MILLIS ? 1 : 0;
      answered(now - first.sent(), /* wanted= */ true);
    }
    return new Run(late, now);
  }

  private void answered(long millis, boolean wanted) {
    Duration took = Duration.ofMillis(millis);
    window.ended(List.of(new Sample(VOTE, took, false, Instant.EPOCH)), took, wanted);
  }

  @Test
  void keepsASlowDeviceBusyAndWithinItsDeadline() {
    assertThat(run(100, 0)).isEqualTo(new Run(0, 100 * ATTEMPTS));
  }

  @Test
  void shrinksWhenADeviceSlowsDownAndGrowsAfterwards() {
    run(5, 0);
    assertThat(window.size()).isEqualTo(64);
    run(100, 0);
    assertThat(run(100, 0).late()).isZero();
    run(5, 0);
    assertThat(window.size()).isEqualTo(64);
  }

  @Test
  void aDistantRingLosesAtMostThreeRoundTripsAfterAStart() {
    assertThat(run(1, 900).millis()).isLessThan((ATTEMPTS / 64 + 1 + 3) * 900);
  }

  @Test
  void learnsThatAPathHasBecomeLonger() {
    run(1, 10);
    run(1, 900);
    assertThat(window.size()).isEqualTo(64);
  }

  @Test
  void singleRequestsAndQuickRefusalsChangeNothingAndSilenceShrinksIt() {
    for (int i = 0; i < 100; i++) {
      answered(5, /* wanted= */ false);
      window.ended(List.of(), Duration.ofMillis(5), /* wanted= */ true);
    }
    assertThat(window.size()).isEqualTo(AttemptWindow.FIRST);
    for (int i = 0; i < 100; i++) {
      window.ended(List.of(), Duration.ofMillis(DEADLINE_MILLIS), /* wanted= */ true);
    }
    assertThat(window.size()).isEqualTo(AttemptWindow.LEAST);
  }

  private void bothAnswered(long amber, long basalt) {
    window.ended(
        List.of(
            new Sample(VOTE, Duration.ofMillis(amber), false, Instant.EPOCH),
            new Sample(
                new Kind("basalt", "main", "Voting"),
                Duration.ofMillis(basalt),
                false,
                Instant.EPOCH)),
        Duration.ofMillis(Math.max(amber, basalt)),
        /* wanted= */ true);
  }

  @Test
  void oneJitteryDeviceDoesNotThrottleTheRing() {
    for (int i = 0; i < ATTEMPTS; i++) {
      bothAnswered(5, i % 5 == 0 ? 5 : 1200);
    }
    assertThat(window.size()).isEqualTo(64);
  }

  @Test
  void followsAStandingQueueAtOneDevice() {
    for (int i = 0; i < ATTEMPTS; i++) {
      bothAnswered(5, i < 100 ? 5 : 50 * window.size());
    }
    assertThat(window.size()).isBetween(12L, 20L);
  }
}
