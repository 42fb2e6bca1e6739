package io.countersign.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.deploy.cluster.RejoinPolicy.Round;
import io.countersign.deploy.cluster.RejoinPolicy.View;
import org.junit.jupiter.api.Test;

class RejoinPolicyTest {
  private static final int NEVER = -1;

  @Test
  void everyNodeThatACoordinatorDeniesRestartsInBoundedTime() {
    assertThat(roundsToRestart(denied(View.MINORITY, 1))).isEqualTo(3);
    assertThat(roundsToRestart(denied(View.MINORITY, 3))).isEqualTo(7);
    for (int coordinators : new int[] {1, 3}) {
      assertThat(roundsToRestart(denied(View.ACCEPTED, coordinators))).isEqualTo(7);
      assertThat(roundsToRestart(denied(View.MAJORITY, coordinators))).isEqualTo(20);
      assertThat(roundsToRestart(denied(View.OUTSIDE, coordinators))).isEqualTo(20);
    }
  }

  @Test
  void aMemberThatLosesAllCoordinatorsLeavesOnceAndThenWaits() {
    assertThat(roundsToRestart(new Round(View.MINORITY, false, false, false, 1))).isEqualTo(20);
    assertThat(roundsToRestart(new Round(View.ACCEPTED, false, false, false, 1))).isEqualTo(20);
    assertThat(roundsToRestart(new Round(View.OUTSIDE, false, false, false, 1))).isEqualTo(NEVER);
    assertThat(roundsToRestart(new Round(View.MAJORITY, false, false, false, 1))).isEqualTo(NEVER);
  }

  @Test
  void aConfirmedMemberStaysThoughAnotherCoordinatorDeniesIt() {
    assertThat(roundsToRestart(new Round(View.MAJORITY, true, true, true, 3))).isEqualTo(NEVER);
    assertThat(roundsToRestart(new Round(View.ACCEPTED, true, true, true, 3))).isEqualTo(NEVER);
  }

  @Test
  void aMemberMakesWayForACoordinatorThatCannotJoinButAnOutsiderWaits() {
    assertThat(roundsToRestart(new Round(View.MINORITY, true, false, false, 1))).isEqualTo(7);
    assertThat(roundsToRestart(new Round(View.ACCEPTED, true, false, false, 1))).isEqualTo(7);
    assertThat(roundsToRestart(new Round(View.OUTSIDE, true, false, false, 3))).isEqualTo(NEVER);
  }

  @Test
  void aConfirmationStartsTheCountAgain() {
    RejoinPolicy policy = new RejoinPolicy();
    for (int round = 1; round <= 100; round++) {
      boolean confirmed = round % 20 == 0;
      assertThat(policy.mustRestart(new Round(View.MAJORITY, true, !confirmed, confirmed, 1)))
          .isFalse();
    }
  }

  private static Round denied(View view, int coordinators) {
    return new Round(view, true, true, false, coordinators);
  }

  private static int roundsToRestart(Round round) {
    RejoinPolicy policy = new RejoinPolicy();
    for (int rounds = 1; rounds <= 1000; rounds++) {
      if (policy.mustRestart(round)) {
        return rounds;
      }
    }
    return NEVER;
  }
}
