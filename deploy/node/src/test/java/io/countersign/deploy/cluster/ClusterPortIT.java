package io.countersign.deploy.cluster;

import static io.countersign.deploy.cluster.LoopbackCluster.COORDINATOR;
import static io.countersign.deploy.cluster.LoopbackCluster.DEVICE;
import static io.countersign.deploy.cluster.LoopbackCluster.KEYS;
import static io.countersign.deploy.cluster.LoopbackCluster.OTHER;
import static io.countersign.deploy.cluster.LoopbackCluster.TIMEOUT;
import static io.countersign.deploy.cluster.LoopbackCluster.awaitStatus;
import static io.countersign.deploy.cluster.internal.ConnectionLimits.MAX_PENDING;
import static io.countersign.deploy.cluster.internal.ConnectionLimits.MAX_PER_CERTIFICATE;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Cluster;
import akka.cluster.MemberStatus;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Strangers and a hostile member at the cluster port of a node that this test starts. */
class ClusterPortIT {
  private final LoopbackCluster nodes;
  private final List<Socket> sockets = new ArrayList<>();

  ClusterPortIT(@TempDir Path folder) throws IOException {
    nodes = new LoopbackCluster(folder, "127.0.0.1");
  }

  @AfterEach
  void stop() throws IOException {
    OpenSockets.close(sockets);
    nodes.close();
  }

  @Test
  void strangersAreLimitedAndDisplaceNoMember() throws IOException {
    coordinator();
    Socket member = member();
    List<Socket> silent = new ArrayList<>();
    List<Socket> stalled = new ArrayList<>();
    for (int i = 0; i < MAX_PENDING + 10; i++) {
      stalled.add(stalledHandshake());
    }
    for (int i = 0; i < 3 * MAX_PENDING; i++) {
      silent.add(stranger());
    }

    OpenSockets.awaitAtMost(MAX_PENDING, silent);
    assertThat(OpenSockets.awaitAtMost(MAX_PENDING, stalled))
        .as("handshakes in progress, which silent callers do not displace")
        .hasSize(MAX_PENDING);
    assertThat(OpenSockets.isClosed(member)).isFalse();
    awaitStatus(nodes.start(DEVICE, "", Behaviors.empty()), MemberStatus.up());
  }

  @Test
  void anUnfinishedHandshakeTimesOut() throws IOException {
    nodes.handshakeTimeout(Duration.ofSeconds(1));
    coordinator();
    Socket partial = stranger();
    partial.getOutputStream().write(new byte[] {0x16, 3, 1});

    OpenSockets.awaitAtMost(0, List.of(stranger(), partial));
  }

  @Test
  void aMembersConnectionsAreLimited() throws IOException {
    coordinator();
    for (int i = 0; i < 2 * MAX_PER_CERTIFICATE; i++) {
      member();
    }

    assertThat(OpenSockets.awaitAtMost(MAX_PER_CERTIFICATE, sockets)).hasSize(MAX_PER_CERTIFICATE);
  }

  @Test
  void aForbiddenFrameClosesItsConnectionAndTheNodeGoesOn() throws IOException {
    ActorSystem<Void> coordinator = coordinator();
    Frames frames = new Frames(nodes.ring(), OTHER, COORDINATOR);
    for (byte[] frame :
        List.of(
            frames.toDaemon("W", Frames.gzip(8 << 20)),
            frames.initJoin("{\"a\":".repeat(4000)),
            frames.toDaemon("D", frames.address(COORDINATOR).toByteArray()),
            frames.toDaemon("L", frames.address(COORDINATOR).toByteArray()))) {
      Socket hostile = member();
      OutputStream out = hostile.getOutputStream();
      out.write("AKKA\2".getBytes(StandardCharsets.US_ASCII));
      out.write(withLength(frames.handshake(OTHER)));
      out.write(withLength(frame));

      OpenSockets.awaitAtMost(0, List.of(hostile));
    }

    awaitStatus(nodes.start(DEVICE, "", Behaviors.empty()), MemberStatus.up());
    assertThat(Cluster.get(coordinator).selfMember().status()).isEqualTo(MemberStatus.up());
  }

  @Test
  void aMemberIsKnownByItsKeyWhenOneSideMissedARenewal() throws Exception {
    nodes.pinReissued(OTHER);
    coordinator();
    try (ServerSocket own =
        new ServerSocket(nodes.address(OTHER).port(), 10, InetAddress.getLoopbackAddress())) {
      own.setSoTimeout((int) TIMEOUT.toMillis());
      Socket member = member();
      OutputStream out = member.getOutputStream();
      out.write("AKKA\2".getBytes(StandardCharsets.US_ASCII));
      out.write(withLength(new Frames(nodes.ring(), OTHER, COORDINATOR).handshake(OTHER)));

      sockets.add(own.accept()); // The node calls back to answer the handshake.

      assertThat(OpenSockets.isClosed(member)).isFalse();
    }
  }

  /** Artery fails an outbound stream when the server writes to it, and counts such failures. */
  @Test
  @Tag("slow")
  void aMemberThatBreaksTheNodesOwnConnectionsDoesNotEndIt() throws IOException {
    try (ServerSocket hostile =
        KEYS.tls(COORDINATOR)
            .getServerSocketFactory()
            .createServerSocket(
                nodes.address(COORDINATOR).port(), 10, InetAddress.getLoopbackAddress())) {
      hostile.setSoTimeout((int) TIMEOUT.toMillis());
      ActorSystem<Void> device =
          nodes.start(
              DEVICE,
              "akka.cluster.seed-node-timeout = 100 ms\n"
                  + "akka.remote.artery.advanced.outbound-restart-timeout = 1 h",
              Behaviors.empty());
      for (int i = 0; i < 30; i++) {
        Socket called = hostile.accept();
        sockets.add(called);
        called.getOutputStream().write(1);
      }

      assertThat(device.getWhenTerminated().toCompletableFuture()).isNotDone();
    }
  }

  private ActorSystem<Void> coordinator() throws IOException {
    ActorSystem<Void> system = nodes.start(COORDINATOR, "", Behaviors.empty());
    awaitStatus(system, MemberStatus.up());
    return system;
  }

  private Socket stranger() throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), nodes.address(COORDINATOR).port());
    sockets.add(socket);
    return socket;
  }

  /** Returns a client that sends its ClientHello, reads the reply and then stalls. */
  private Socket stalledHandshake() throws IOException {
    SSLEngine engine = KEYS.tls(OTHER).createSSLEngine();
    engine.setUseClientMode(true);
    ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
    engine.wrap(ByteBuffer.allocate(0), hello);
    Socket socket = stranger();
    socket.setSoTimeout((int) TIMEOUT.toMillis());
    socket.getOutputStream().write(hello.array(), 0, hello.position());
    assertThat(socket.getInputStream().read()).isEqualTo(0x16);
    return socket;
  }

  private Socket member() throws IOException {
    SSLSocket socket =
        (SSLSocket)
            KEYS.tls(OTHER)
                .getSocketFactory()
                .createSocket(InetAddress.getLoopbackAddress(), nodes.address(COORDINATOR).port());
    sockets.add(socket);
    socket.setSoTimeout((int) TIMEOUT.toMillis());
    socket.startHandshake();
    return socket;
  }

  private static byte[] withLength(byte[] frame) {
    return ByteBuffer.allocate(Integer.BYTES + frame.length)
        .order(ByteOrder.LITTLE_ENDIAN)
        .putInt(frame.length)
        .put(frame)
        .array();
  }
}
