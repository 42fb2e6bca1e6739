package io.countersign.deploy.cluster;

import static io.countersign.deploy.cluster.LoopbackCluster.COORDINATOR;
import static io.countersign.deploy.cluster.LoopbackCluster.DEVICE;
import static io.countersign.deploy.cluster.LoopbackCluster.await;
import static io.countersign.deploy.cluster.LoopbackCluster.awaitStatus;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.Address;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Cluster;
import akka.cluster.MemberStatus;
import akka.remote.RARP;
import akka.remote.artery.ArteryTransport;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Outages between real Artery nodes, whose timeouts are scaled down. */
class OutageIT {
  private static final String QUICK =
      """
      akka.cluster.failure-detector { heartbeat-interval = 300 ms, acceptable-heartbeat-pause = 1 s, expected-response-after = 300 ms }
      akka.cluster { quarantine-removed-node-after = 100 ms, leader-actions-interval = 200 ms, gossip-interval = 200 ms }
      """;

  private final LoopbackCluster nodes;
  private final List<Relay> relays;
  private ActorSystem<Void> coordinator;
  private ActorSystem<Void> device;

  OutageIT(@TempDir Path folder) throws IOException {
    nodes = new LoopbackCluster(folder, "127.0.0.1");
    nodes.linkTick(Duration.ofMillis(200));
    relays = List.of(new Relay(nodes.address(COORDINATOR)), new Relay(nodes.address(DEVICE)));
  }

  private void startBoth(String settings) throws IOException {
    coordinator = start(COORDINATOR, relays.get(0), settings);
    device = start(DEVICE, relays.get(1), settings);
  }

  @AfterEach
  void stop() throws IOException {
    nodes.close();
    for (Relay relay : relays) {
      relay.close();
    }
  }

  /** This device never gives up by itself, like one of release 0.4.0. */
  @Test
  void aNodeThatWasRemovedDuringACutIsToldSo() throws IOException {
    startBoth(QUICK);
    Address address = Cluster.get(device).selfAddress();
    var transport = (ArteryTransport) ((RARP) RARP.get(coordinator)).provider().transport();
    relays.forEach(Relay::cut);
    await("unreachable", () -> !Cluster.get(coordinator).state().getUnreachable().isEmpty());
    Cluster.get(coordinator).down(address);
    await("quarantine", () -> transport.association(address).associationState().isQuarantined());
    assertThat(device.whenTerminated().isCompleted()).isFalse();

    relays.forEach(Relay::mend);
    relays.forEach(Relay::reset);

    await("the removed incarnation ends", () -> device.whenTerminated().isCompleted());
  }

  @Test
  @Tag("slow")
  void connectionsThatAFirewallForgotAreReplaced() throws IOException {
    startBoth(QUICK);
    await("an answer", this::coordinatorAnswers);

    relays.forEach(Relay::forget);

    await("an answer over new connections", this::coordinatorAnswers);
    assertThat(Cluster.get(device).selfMember().status()).isEqualTo(MemberStatus.up());
  }

  /** In a large ring most nodes do not monitor each other, so one connection has only answers. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  @Tag("slow")
  void soIsEitherConnectionAlone(int index) throws IOException {
    startBoth(
        "akka.cluster.failure-detector { heartbeat-interval = 1 h, expected-response-after = 1 h }");
    Relay relay = relays.get(0);
    await("both connections", () -> coordinatorAnswers() && relay.open().size() == 2);
    Socket one = relay.open().get(index);

    relay.forget(one);

    await("the device replaces it", () -> coordinatorAnswers() && one.isClosed());
  }

  private boolean coordinatorAnswers() {
    return device
        .classicSystem()
        .actorSelection(Cluster.get(coordinator).selfAddress() + ClusterSettings.PRESENCE_PATH)
        .resolveOne(Duration.ofSeconds(1))
        .handle((found, failure) -> found != null)
        .toCompletableFuture()
        .join();
  }

  private ActorSystem<Void> start(String name, Relay relay, String settings) throws IOException {
    ActorSystem<Void> system =
        nodes.start(
            name,
            relay.back(),
            settings,
            Behaviors.setup(context -> {
              context.spawn(Behaviors.ignore(), "presence");
              return Behaviors.empty();
            }));
    awaitStatus(system, MemberStatus.up());
    return system;
  }
}
