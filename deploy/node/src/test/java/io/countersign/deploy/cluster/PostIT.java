package io.countersign.deploy.cluster;

import static io.countersign.deploy.cluster.LoopbackCluster.COORDINATOR;
import static io.countersign.deploy.cluster.LoopbackCluster.DEVICE;
import static io.countersign.deploy.cluster.LoopbackCluster.await;
import static io.countersign.deploy.cluster.LoopbackCluster.awaitStatus;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.MemberStatus;
import io.countersign.deploy.config.Endpoint;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.Outbox;
import io.countersign.protocol.wire.SealedEnvelope;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Delivery between real actor systems. */
class PostIT {
  private static final SealedEnvelope LARGEST =
      new SealedEnvelope(
          Octets.of(new byte[100]),
          Octets.of(new byte[64]),
          1,
          1,
          2,
          Octets.of(new byte[SealedEnvelope.MAX_OCTETS]));

  @TempDir private Path folder = Path.of("");

  @Test
  void deliversToEachIncarnationOfAParty() throws IOException {
    try (LoopbackCluster nodes = new LoopbackCluster(folder, "127.0.0.1")) {
      Outbox outbox = coordinator(nodes);
      LoopbackCluster.kill(deviceReceives(nodes, outbox));
      deviceReceives(nodes, outbox);
    }
  }

  @Test
  void deliversBetweenIpv6AddressesInBrackets() throws IOException {
    assumeTrue(NetworkInterface.getByInetAddress(InetAddress.getByName("[::1]")) != null);
    try (LoopbackCluster nodes = new LoopbackCluster(folder, "[::1]")) {
      deviceReceives(nodes, coordinator(nodes));
    }
  }

  @Test
  void aNodeBindsAnotherAddressThanItAnnounces() throws IOException {
    try (LoopbackCluster nodes = new LoopbackCluster(folder, "127.0.0.1");
        ServerSocket announced =
            new ServerSocket(nodes.address(DEVICE).port(), 1, InetAddress.getLoopbackAddress())) {
      Endpoint local = nodes.address(LoopbackCluster.OTHER);

      ActorSystem<Void> device = nodes.start(DEVICE, local, "", Behaviors.empty());

      assertThat(device.address().getPort()).contains(announced.getLocalPort());
      new Socket(InetAddress.getLoopbackAddress(), local.port()).close();
    }
  }

  private static Outbox coordinator(LoopbackCluster nodes) throws IOException {
    ActorSystem<Void> system = nodes.start(COORDINATOR, "", Behaviors.empty());
    ActorRef<Post.Message> post =
        system.systemActorOf(
            Post.create(COORDINATOR, nodes.settings(COORDINATOR).addresses(nodes.ring())),
            "post",
            Props.empty());
    return Post.outbox(post);
  }

  /** Starts the device; several messages arrive, so some do after it has been identified. */
  private static ActorSystem<Void> deviceReceives(LoopbackCluster nodes, Outbox outbox)
      throws IOException {
    Queue<Parcel> received = new ConcurrentLinkedQueue<>();
    Behavior<Parcel> party =
        Behaviors.receiveMessage(parcel -> {
          received.add(parcel);
          return Behaviors.same();
        });
    ActorSystem<Void> device =
        nodes.start(
            DEVICE,
            "",
            Behaviors.setup(context -> {
              context.spawn(party, Post.PARTY);
              return Behaviors.empty();
            }));
    awaitStatus(device, MemberStatus.up());
    for (int i = 0; i < 4; i++) {
      outbox.send(DEVICE, LARGEST);
      await("a parcel", () -> !received.isEmpty());
      assertThat(received.remove().envelopes()).containsExactly(LARGEST);
    }
    return device;
  }
}
