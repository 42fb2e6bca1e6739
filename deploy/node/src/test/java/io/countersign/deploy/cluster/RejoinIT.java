package io.countersign.deploy.cluster;

import static io.countersign.deploy.cluster.LoopbackCluster.COORDINATOR;
import static io.countersign.deploy.cluster.LoopbackCluster.DEVICE;
import static io.countersign.deploy.cluster.LoopbackCluster.OTHER;
import static io.countersign.deploy.cluster.LoopbackCluster.await;
import static io.countersign.deploy.cluster.LoopbackCluster.awaitStatus;
import static io.countersign.deploy.cluster.LoopbackCluster.kill;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Cluster;
import akka.cluster.MemberStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Joining and downing between real actor systems, with the lone coordinator killed in between. */
class RejoinIT {
  private static final Duration LOOK = Duration.ofMillis(250);

  /** Stands for a node of a larger ring, which does not monitor the coordinator itself. */
  private static final String NO_MONITORING =
      "akka.cluster.failure-detector.acceptable-heartbeat-pause = 1 h";

  private final LoopbackCluster nodes;
  private final AtomicBoolean restart = new AtomicBoolean();

  RejoinIT(@TempDir Path folder) throws IOException {
    nodes = new LoopbackCluster(folder, "127.0.0.1");
  }

  @AfterEach
  void stop() {
    nodes.close();
  }

  @Test
  void aNodeThatWasAcceptedByACoordinatorThatThenDiedRestartsAndJoins() throws IOException {
    ActorSystem<Void> first = coordinator("akka.cluster.leader-actions-interval = 1 h");
    ActorSystem<Void> device = nodes.start(DEVICE, NO_MONITORING, presence(DEVICE));
    awaitStatus(device, MemberStatus.joining());

    replace(first);

    await("the device restarts", restart::get);
    assertThat(Cluster.get(device).selfMember().status()).isEqualTo(MemberStatus.joining());
    kill(device);
    awaitStatus(nodes.start(DEVICE, "", presence(DEVICE)), MemberStatus.up());
  }

  @Test
  @Tag("slow")
  void aMemberThatBelievesItsDeadCoordinatorReachableRestarts() throws IOException {
    ActorSystem<Void> first = coordinator("");
    ActorSystem<Void> device = nodes.start(DEVICE, NO_MONITORING, presence(DEVICE));
    awaitStatus(device, MemberStatus.up());

    replace(first);

    await("the device restarts", restart::get);
    assertThat(Coordinators.seen(device).isMajority()).isTrue();
  }

  @Test
  @Tag("slow")
  void aRestartedNodeJoinsThoughAnotherMemberIsDead() throws IOException {
    String quick =
        "akka.cluster.failure-detector { heartbeat-interval = 500 ms, acceptable-heartbeat-pause"
            + " = 3 s }";
    ActorSystem<Void> coordinator = coordinator(quick);
    List<ActorSystem<Void>> devices =
        List.of(nodes.start(DEVICE, "", presence(DEVICE)), nodes.start(OTHER, "", presence(OTHER)));
    devices.forEach(device -> awaitStatus(device, MemberStatus.up()));
    devices.forEach(ActorSystem::terminate);
    devices.forEach(LoopbackCluster::kill);

    awaitStatus(nodes.start(DEVICE, "", Behaviors.empty()), MemberStatus.up());

    assertThat(Cluster.get(coordinator).state().getMembers()).hasSize(2);
  }

  /** Kills the coordinator and starts one that founds a new cluster. */
  private void replace(ActorSystem<Void> coordinator) throws IOException {
    kill(coordinator);
    restart.set(false);
    coordinator("");
  }

  private ActorSystem<Void> coordinator(String overrides) throws IOException {
    ActorSystem<Void> system = nodes.start(COORDINATOR, overrides, presence(COORDINATOR));
    awaitStatus(system, MemberStatus.up());
    return system;
  }

  private Behavior<Void> presence(String name) {
    return Behaviors.setup(context -> {
      context.spawn(
          Presence.create(
              nodes.settings(name),
              nodes.ring(),
              name,
              name.equals(COORDINATOR) ? List.of() : List.of(nodes.address(COORDINATOR)),
              () -> restart.set(true),
              LOOK),
          "presence");
      return Behaviors.empty();
    });
  }
}
