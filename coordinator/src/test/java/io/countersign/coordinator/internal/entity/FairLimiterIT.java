package io.countersign.coordinator.internal.entity;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** Tests the weights, priorities and fairness of {@link FairLimiter}. */
class FairLimiterIT {
  private static final ActorTestKit KIT = ActorTestKit.create();

  private final FairLimiter slots = new FairLimiter(1, claim -> true);
  private final TestProbe<RequestCommand> first = KIT.createTestProbe();
  private final TestProbe<RequestCommand> second = KIT.createTestProbe();
  private final TestProbe<RequestCommand> third = KIT.createTestProbe();

  @AfterAll
  static void end() {
    KIT.shutdownTestKit();
  }

  @Test
  void servesThemInTheOrderTheyCame() {
    slots.want(first.getRef(), claim(1));
    slots.want(second.getRef(), claim(1));
    slots.want(third.getRef(), claim(1));
    first.expectMessageClass(RequestCommand.Wake.class);
    assertThat(slots.holds(second.getRef())).isFalse();

    slots.leave(first.getRef());

    second.expectMessageClass(RequestCommand.Wake.class);
    assertThat(slots.holds(second.getRef())).isTrue();
    assertThat(slots.holds(third.getRef())).isFalse();
  }

  @Test
  void whoTakesOneAtOnceExceedsNoBoundAndOvertakesNobody() {
    FairLimiter two = new FairLimiter(2, claim -> true);
    two.takeIfFree(first.getRef(), claim(1));
    two.takeIfFree(second.getRef(), claim(2));
    two.want(second.getRef(), claim(2));
    two.takeIfFree(third.getRef(), claim(1));

    assertThat(List.of(first, second, third))
        .filteredOn(one -> two.holds(one.getRef()))
        .containsExactly(first);
  }

  @Test
  void skipsWhoNoLongerWaits() {
    slots.want(first.getRef(), claim(1));
    slots.want(second.getRef(), claim(1));
    slots.want(third.getRef(), claim(1));
    slots.leave(second.getRef());

    slots.leave(first.getRef());

    assertThat(slots.holds(third.getRef())).isTrue();
  }

  @Test
  void grantsNoMoreThanItsBoundTogether() {
    FairLimiter octets = new FairLimiter(100, claim -> true);
    octets.want(first.getRef(), claim(60));
    octets.want(second.getRef(), claim(41));
    octets.want(third.getRef(), claim(1));
    assertThat(octets.holds(second.getRef())).isFalse();
    assertThat(octets.holds(third.getRef())).as("nobody overtakes").isFalse();

    octets.leave(first.getRef());

    assertThat(octets.holds(second.getRef())).isTrue();
    assertThat(octets.holds(third.getRef())).isTrue();
  }

  @Test
  void letsOneAloneWeighMoreThanTheBound() {
    FairLimiter octets = new FairLimiter(100, claim -> true);

    octets.want(first.getRef(), claim(1000));
    octets.want(second.getRef(), claim(1));

    assertThat(octets.holds(first.getRef())).isTrue();
    assertThat(octets.holds(second.getRef())).isFalse();
  }

  @Test
  void givesNobodyTwo() {
    slots.want(first.getRef(), claim(1));
    slots.want(first.getRef(), claim(1));
    slots.leave(first.getRef());
    slots.want(second.getRef(), claim(1));

    assertThat(slots.holds(second.getRef())).isTrue();
  }

  @Test
  void takesKeysOfAHigherPriorityFirst() {
    slots.want(first.getRef(), claim(1));
    slots.want(second.getRef(), claim(1));
    slots.want(third.getRef(), new FairLimiter.Claim("ci", 5, 1));

    slots.leave(first.getRef());

    assertThat(slots.holds(third.getRef())).isTrue();
    assertThat(slots.holds(second.getRef())).isFalse();
  }

  /** A flooding requester does not starve the others. */
  @Test
  void takesTheRequesterWhoHasTheLeastAtWork() {
    FairLimiter two = new FairLimiter(2, claim -> true);
    two.want(first.getRef(), claim(1));
    two.want(second.getRef(), claim(1));
    TestProbe<RequestCommand> flood = KIT.createTestProbe();
    two.want(flood.getRef(), claim(1));
    two.want(third.getRef(), new FairLimiter.Claim("release", 0, 1));

    two.leave(first.getRef());

    assertThat(two.holds(third.getRef())).isTrue();
    assertThat(two.holds(flood.getRef())).isFalse();
    assertThat(two.waiting()).isEqualTo(1);
  }

  @Test
  void whileItIsClosedNobodyGetsOne() {
    AtomicBoolean open = new AtomicBoolean();
    FairLimiter closed = new FairLimiter(2, claim -> open.get());
    closed.want(first.getRef(), claim(1));
    closed.grantWaiting();
    assertThat(closed.holds(first.getRef())).isFalse();

    open.set(true);
    closed.grantWaiting();
    first.expectMessageClass(RequestCommand.Wake.class);
    assertThat(closed.holds(first.getRef())).isTrue();
    assertThat(closed.waiting()).isZero();
  }

  /** A backlog delays only its own requester, and not their more urgent requests. */
  @Test
  void aBacklogHoldsBackOnlyTheSameRequestersLessUrgentRequests() {
    FairLimiter attempts = new FairLimiter(1, claim -> true);
    attempts.want(first.getRef(), claim(1));
    attempts.want(second.getRef(), claim(1));
    FairLimiter asking = new FairLimiter(100, claim -> !attempts.isBehind(claim, 1));
    TestProbe<RequestCommand> urgent = KIT.createTestProbe();
    TestProbe<RequestCommand> others = KIT.createTestProbe();

    asking.want(third.getRef(), claim(1));
    asking.want(urgent.getRef(), new FairLimiter.Claim("ci", 9, 1));
    asking.want(others.getRef(), new FairLimiter.Claim("release", 0, 1));

    assertThat(asking.holds(third.getRef())).isFalse();
    assertThat(asking.holds(urgent.getRef())).isTrue();
    assertThat(asking.holds(others.getRef())).isTrue();
    attempts.leave(second.getRef());
    asking.grantWaiting();
    assertThat(asking.holds(third.getRef())).isTrue();
  }

  @Test
  void requestersWhoOutnumberTheSlotsTakeTurns() {
    TestProbe<RequestCommand> other = KIT.createTestProbe();
    List.of(first, second, third).forEach(one -> slots.want(one.getRef(), claim(1)));
    slots.want(other.getRef(), new FairLimiter.Claim("release", 0, 1));

    slots.leave(first.getRef());
    slots.leave(second.getRef());

    assertThat(slots.holds(other.getRef())).isTrue();
  }

  private static FairLimiter.Claim claim(long weight) {
    return new FairLimiter.Claim("ci", 0, weight);
  }
}
