package io.countersign.deploy.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.BehaviorTestKit;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class MemberCrashesIT {
  private volatile Instant now = Instant.EPOCH;
  private final MemberCrashes crashes = new MemberCrashes(() -> now);
  private final BehaviorTestKit<String> alarm = BehaviorTestKit.create(crashes.alarm());

  private void runMember(Behavior<Void> router) {
    Behavior<Void> root =
        Behaviors.setup(context -> {
          context.watch(context.spawn(router, "post"));
          return crashes.counting();
        });
    ActorSystem.create(root, "member").getWhenTerminated().toCompletableFuture().join();
  }

  private void crash() {
    runMember(
        Behaviors.setup(context -> {
          throw new IllegalStateException("no route");
        }));
  }

  @Test
  void onlyRepeatedRecentCrashesStopTheNode() {
    crash();
    now = now.plus(MemberCrashes.WINDOW).plusSeconds(1);
    for (int i = 1; i < MemberCrashes.LIMIT; i++) {
      crash();
    }
    // A member that leaves in order to join again has not crashed.
    runMember(
        Behaviors.setup(context -> {
          context.getSystem().terminate();
          return Behaviors.empty();
        }));
    assertThat(alarm.selfInbox().hasMessages()).isFalse();

    crash();

    assertThatThrownBy(alarm::runOne)
        .hasMessageContaining("crashed 5 times")
        .satisfies(stop -> assertThat(Failures.exitOf(stop)).isEqualTo(NodeExit.FAULT));
  }
}
