package io.countersign.device;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.device.internal.core.CoreState;
import io.countersign.device.internal.core.DeviceCore;
import io.countersign.device.internal.core.Effect;
import io.countersign.device.internal.core.Input;
import io.countersign.protocol.evidence.AttemptPlan;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the precomputation after a vote: it never uses the share, and runs only if needed. */
class WorkingAheadTest {
  private static List<Effect> ofVote(TestAttempt attempt, int index) {
    DeviceCore core =
        new DeviceCore(
            Bench.RING, Bench.party(index), keyId -> true, octets -> octets, DeviceLimits.DEFAULT);
    return core.step(
            CoreState.EMPTY,
            new Input.Received("coordinator", attempt.prepare(index), Bench.NOW, Optional.empty()))
        .effects();
  }

  @Test
  void allOfAChainButTheLastExpectAProof() {
    TestAttempt attempt = TestAttempt.serial(1, 1, 2, 4);
    List<Integer> order = AttemptPlan.order(attempt.plan().signers(), attempt.request().id(), 1);

    for (int early : order.subList(0, 2)) {
      assertThat(ofVote(attempt, early))
          .endsWith(new Effect.ExpectProof(attempt.header()))
          .noneMatch(Effect.Compute.class::isInstance);
    }
    assertThat(ofVote(attempt, order.get(2))).noneMatch(Effect.ExpectProof.class::isInstance);
  }

  @Test
  void nobodyDoesInParallel() {
    TestAttempt attempt = TestAttempt.parallel(1, 1, 2, 4);
    for (int signer : attempt.plan().signers()) {
      assertThat(ofVote(attempt, signer)).noneMatch(Effect.ExpectProof.class::isInstance);
    }
  }

  @Test
  void theNextAttemptBeginsElsewhere() {
    Octets request = Octets.EMPTY.sha256();

    assertThat(AttemptPlan.order(List.of(1, 2, 4), request, 2).get(0))
        .isNotEqualTo(AttemptPlan.order(List.of(1, 2, 4), request, 1).get(0));
  }

  @Test
  void everySignerIsTheFirstOfSomeRequests() {
    assertThat(
            IntStream.range(0, 3)
                .mapToObj(i ->
                    AttemptPlan.order(List.of(1, 2, 4), Octets.of(new byte[] {(byte) i}), 1)
                        .get(0)))
        .containsExactlyInAnyOrder(1, 2, 4);
  }
}
