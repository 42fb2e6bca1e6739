package io.countersign.deploy.node;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.Address;
import io.countersign.coordinator.shared.Lease;
import io.countersign.deploy.cluster.Coordinators;
import io.countersign.deploy.node.Tenure.Answer;
import io.countersign.deploy.node.Tenure.Move;
import io.countersign.deploy.node.Tenure.Wish;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** One test per line of {@link Tenure}'s table. */
class TenureTest {
  private static final Coordinators OUTSIDE = seen(false, 0);
  private static final Coordinators MINORITY = seen(true, 1);
  private static final Coordinators MAJORITY = seen(true, 2);

  private final Tenure tenure = new Tenure();

  private static Coordinators seen(boolean joined, int there) {
    Set<Address> addresses =
        IntStream.range(0, there)
            .mapToObj(i -> new Address("akka", "ring", "host", i + 1))
            .collect(Collectors.toSet());
    return new Coordinators(joined, addresses, 3);
  }

  private static Duration at(long seconds) {
    return Duration.ofSeconds(seconds);
  }

  private void serves() {
    assertThat(tenure.wish(MAJORITY, at(0))).isEqualTo(Wish.TAKE);
    assertThat(tenure.after(Answer.OURS, MAJORITY, at(0))).isEqualTo(Move.SERVE);
  }

  @Test
  void servesWithAMajorityAndTheLease() {
    assertThat(tenure.wish(MAJORITY, at(0))).isEqualTo(Wish.TAKE);
    assertThat(tenure.after(Answer.ANOTHERS, MAJORITY, at(0))).isEqualTo(Move.NOTHING);
    serves();
    assertThat(tenure.wish(MAJORITY, at(1))).isEqualTo(Wish.RENEW);
  }

  @Test
  void takesNoLeaseInAMinority() {
    assertThat(tenure.wish(MINORITY, at(0))).isEqualTo(Wish.LOOK);
    assertThat(tenure.wish(MINORITY, at(1000))).isEqualTo(Wish.LOOK);
  }

  @Test
  void foundsAClusterWhenNoneAnswersAndWaitsForAMajority() {
    assertThat(tenure.wish(OUTSIDE, at(0))).isEqualTo(Wish.LOOK);
    assertThat(tenure.wish(OUTSIDE, at(7))).isEqualTo(Wish.LOOK);
    assertThat(tenure.wish(OUTSIDE, at(8))).isEqualTo(Wish.TAKE);
    assertThat(tenure.after(Answer.OURS, OUTSIDE, at(8))).isEqualTo(Move.FOUND);
    assertThat(tenure.after(Answer.OURS, MINORITY, at(9))).isEqualTo(Move.NOTHING);
    assertThat(tenure.after(Answer.OURS, MAJORITY, at(20))).isEqualTo(Move.SERVE);
  }

  @Test
  void leavesTheLeaseToOthersWhereNobodyJoins() {
    tenure.wish(OUTSIDE, at(0));
    tenure.wish(OUTSIDE, at(8));
    tenure.after(Answer.OURS, OUTSIDE, at(8));
    assertThat(tenure.after(Answer.OURS, MINORITY, at(9))).isEqualTo(Move.NOTHING);
    assertThat(tenure.after(Answer.OURS, MINORITY, at(39))).isEqualTo(Move.LEAVE);
    assertThat(tenure.wish(MINORITY, at(40))).isEqualTo(Wish.LOOK);
  }

  @Test
  void endsWhenAnotherHasTheLease() {
    serves();
    assertThat(tenure.after(Answer.ANOTHERS, MAJORITY, at(1))).isEqualTo(Move.END_DEPOSED);
  }

  @Test
  void endsWhenTheLeaseMayBeAnothers() {
    serves();
    long life = Lease.LIFE.toSeconds();
    assertThat(tenure.after(Answer.NONE, MAJORITY, at(life))).isEqualTo(Move.NOTHING);
    assertThat(tenure.after(Answer.NONE, MAJORITY, at(life + 1))).isEqualTo(Move.END_UNREACHED);
  }

  @Test
  void endsWhenItHasSeenNoMajorityForAWhile() {
    serves();
    assertThat(tenure.after(Answer.OURS, MINORITY, at(1))).isEqualTo(Move.NOTHING);
    assertThat(tenure.after(Answer.OURS, MAJORITY, at(5))).isEqualTo(Move.NOTHING);
    assertThat(tenure.after(Answer.OURS, MINORITY, at(6))).isEqualTo(Move.NOTHING);
    long over = 6 + Tenure.ALONE.toSeconds();
    assertThat(tenure.after(Answer.OURS, MINORITY, at(over - 1))).isEqualTo(Move.NOTHING);
    assertThat(tenure.after(Answer.OURS, MINORITY, at(over))).isEqualTo(Move.END_ALONE);
  }
}
