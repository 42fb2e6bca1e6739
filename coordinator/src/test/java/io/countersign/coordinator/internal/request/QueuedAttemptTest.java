package io.countersign.coordinator.internal.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.coordinator.internal.health.LatencyEstimator;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the deadline of a vote that waits while device 2 answers other requests. */
class QueuedAttemptTest {
  private static final Duration STEP = Duration.ofMillis(250);
  private static final Duration QUICK = Duration.ofMillis(20);
  private static final Duration VOTE = RequestBench.LIMITS.voteDeadline();

  private final RequestBench bench = RequestBench.voting("parallel");
  private final Instant asked = bench.now;
  private int resent;

  QueuedAttemptTest() {
    bench.answer(
        "device-1", bench.devices.get("device-1").answer(bench.questions().get("device-1")));
  }

  private Duration waited() {
    return Duration.between(asked, bench.now);
  }

  private void reply(String device, Duration took) {
    var kind = new LatencyEstimator.Kind(device, "main", "Voting");
    bench.latencies =
        bench.latencies.with(List.of(new LatencyEstimator.Sample(kind, took, false, bench.now)));
  }

  /** Runs the event at each step, until the first attempt fails or the time has passed. */
  private void pass(Duration time, Runnable event) {
    Instant end = bench.now.plus(time);
    while (bench.progress.failures() == 0 && bench.now.isBefore(end)) {
      bench.now = bench.now.plus(STEP);
      event.run();
      bench.tick(Duration.ZERO);
      resent += bench.questions().names().size();
    }
  }

  @Test
  void aMovingQueueCausesNoResendNoHedgeAndNoNewAttempt() {
    bench.agree(3);
    for (int i = 0; i < LatencyEstimator.ENOUGH; i++) {
      reply("device-2", QUICK);
    }

    pass(VOTE.multipliedBy(3), () -> reply("device-2", waited()));

    assertThat(bench.attempts()).isOne();
    assertThat(resent).isZero();
  }

  @Test
  void aQueueThatStopsGetsOneDeadline() {
    pass(VOTE, () -> reply("device-2", waited()));
    pass(Duration.ofMinutes(1), () -> reply("device-1", waited()));

    assertThat(waited()).isEqualTo(VOTE.multipliedBy(2));
    assertThat(resent).isOne();
  }

  @Test
  void repliesToLaterRequestsExcuseNothing() {
    pass(Duration.ofMinutes(1), () -> reply("device-2", QUICK));

    assertThat(waited()).isEqualTo(VOTE);
  }

  @Test
  void aDeviceCannotStallAnAttemptForEver() {
    pass(Duration.ofMinutes(1), () -> reply("device-2", waited()));

    assertThat(waited()).isEqualTo(VOTE.plus(Pending.LONGEST_QUEUE));
  }

  @Test
  void aLostDeviceIsPassedOverAtOnce() {
    bench.agree(3);
    pass(STEP, () -> reply("device-2", waited()));
    bench.down("device-2");
    bench.tick(Duration.ZERO);

    assertThat(bench.plan().signers()).containsExactly(1, 3);
  }

  @Test
  void theCoordinatorsOwnWriteDoesNotCount() {
    bench.progress = bench.progress.delayedBy(Duration.ofSeconds(3));
    pass(Duration.ofMinutes(1), () -> {});

    assertThat(waited()).isEqualTo(VOTE.plusSeconds(3));
  }
}
