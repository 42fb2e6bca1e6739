package io.countersign.deploy.cluster;

import static io.countersign.deploy.cluster.LoopbackCluster.COORDINATOR;
import static io.countersign.deploy.cluster.LoopbackCluster.DEVICE;
import static io.countersign.deploy.cluster.LoopbackCluster.OTHER;
import static io.countersign.deploy.cluster.LoopbackCluster.await;
import static io.countersign.deploy.cluster.LoopbackCluster.awaitStatus;
import static io.countersign.deploy.cluster.LoopbackCluster.kill;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.Dropped;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Cluster;
import akka.cluster.Gossip;
import akka.cluster.GossipEnvelope;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** False and honest gossip between three real actor systems. */
class GossipFilterIT {
  private static final String QUICK =
      "akka.cluster { gossip-interval = 300 ms, leader-actions-interval = 300 ms }\n";

  private final LoopbackCluster nodes;
  private final Cluster coordinator;
  private final Cluster device;
  private final Cluster other;

  GossipFilterIT(@TempDir Path folder) throws IOException {
    nodes = new LoopbackCluster(folder, "127.0.0.1");
    coordinator = start(nodes, COORDINATOR, "");
    device = start(nodes, DEVICE, "");
    other = start(nodes, OTHER, "");
    for (Cluster node : List.of(coordinator, device, other)) {
      await("three members", () -> up(node) == 3);
    }
  }

  @AfterEach
  void stop() {
    nodes.close();
  }

  @Test
  void oneDeviceCanNeitherDownANodeNorMakeItLeave() {
    AtomicBoolean atCoordinator = dropsGossip(coordinator);
    AtomicBoolean atDevice = dropsGossip(device);

    other.down(device.selfAddress());
    other.leave(coordinator.selfAddress());

    await("the coordinator hears it", () -> atCoordinator.get() || up(coordinator) < 3);
    await("the device hears it", () -> atDevice.get() || up(device) < 3);
    assertThat(up(coordinator)).isEqualTo(3);
    assertThat(up(device)).isEqualTo(3);
  }

  @Test
  void omittingAMemberRemovesItOnlyInNewerGossipOrWithATombstone() {
    Member member = device.selfMember();
    Gossip without = Gossip.empty().$colon$plus(other.selfMember());
    Gossip local = without.$colon$plus(member).$colon$plus("a");
    Gossip concurrent = without.$colon$plus("b");

    assertThat(GossipFilter.demoted(local, without)).isEmpty();
    assertThat(GossipFilter.demoted(local, concurrent)).isEmpty();
    assertThat(GossipFilter.demoted(local, concurrent.$colon$plus("a")))
        .containsExactly(member.uniqueAddress());
    assertThat(GossipFilter.demoted(local, concurrent.remove(member.uniqueAddress(), 0)))
        .containsExactly(member.uniqueAddress());
  }

  @Test
  void aNodeCanLeaveAndACoordinatorCanDownOne() {
    device.leave(device.selfAddress());
    await("the device is removed", () -> other.state().members().size() == 2);

    coordinator.down(other.selfAddress());

    await("the other device stops", other::isTerminated);
    assertThat(up(coordinator)).isEqualTo(1);
  }

  @Test
  void oneDeviceIsBelievedAboutADeadNode() {
    kill(Adapter.toTyped(coordinator.system()));

    other.down(coordinator.selfAddress());

    await("the device believes it", () -> up(device) == 2);
    assertThat(device.selfMember().status()).isEqualTo(MemberStatus.up());
  }

  @Test
  void theOnlyCoordinatorRejoinsThroughOneDevice() throws IOException {
    kill(Adapter.toTyped(coordinator.system()));

    Cluster restarted =
        start(nodes, COORDINATOR, "akka.cluster.seed-nodes = [\"" + other.selfAddress() + "\"]");

    assertThat(up(restarted)).isEqualTo(3);
  }

  private static Cluster start(LoopbackCluster nodes, String name, String overrides)
      throws IOException {
    ActorSystem<Void> system =
        nodes.start(
            name,
            QUICK + overrides,
            Behaviors.setup(context -> {
              context.spawn(Behaviors.empty(), "presence");
              return Behaviors.empty();
            }));
    awaitStatus(system, MemberStatus.up());
    return Cluster.get(system);
  }

  private static long up(Cluster node) {
    return StreamSupport.stream(node.state().getMembers().spliterator(), false)
        .filter(member -> member.status().equals(MemberStatus.up()))
        .count();
  }

  private static AtomicBoolean dropsGossip(Cluster node) {
    AtomicBoolean seen = new AtomicBoolean();
    ActorRef<Dropped> listener =
        Adapter.toTyped(node.system())
            .systemActorOf(
                Behaviors.<Dropped>receiveMessage(dropped -> {
                  seen.compareAndSet(false, dropped.message() instanceof GossipEnvelope);
                  return Behaviors.same();
                }),
                "listener",
                Props.empty());
    node.system().eventStream().subscribe(Adapter.toClassic(listener), Dropped.class);
    return seen;
  }
}
