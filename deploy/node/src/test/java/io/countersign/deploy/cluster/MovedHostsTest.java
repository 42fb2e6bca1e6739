package io.countersign.deploy.cluster;

import static io.countersign.deploy.cluster.LoopbackCluster.COORDINATOR;
import static io.countersign.deploy.cluster.LoopbackCluster.DEVICE;
import static io.countersign.deploy.cluster.LoopbackCluster.KEYS;
import static io.countersign.deploy.cluster.LoopbackCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.javadsl.Behaviors;
import io.countersign.deploy.cluster.internal.MovedHosts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A device connects to a coordinator that never answers, like a host that has vanished. */
class MovedHostsTest {
  private static final int ENOUGH_LOOKUPS = 10;
  private static final InetAddress FORMER = InetAddress.getLoopbackAddress();

  /** Long enough that Akka never closes the connection itself. */
  private static final String PATIENT = "akka.remote.artery.advanced.handshake-timeout = 1 h";

  private final AtomicInteger lookups = new AtomicInteger();
  private volatile List<InetAddress> addresses = List.of(FORMER);
  private volatile boolean formerHostRuns;

  @Test
  void aConnectionEndsOnlyWhenItsNameHasMovedAndItsHostIsGone(@TempDir Path folder)
      throws IOException {
    try (LoopbackCluster nodes = new LoopbackCluster(folder, "localhost");
        ServerSocket server =
            KEYS.tls(COORDINATOR)
                .getServerSocketFactory()
                .createServerSocket(
                    nodes.address(COORDINATOR).port(), 10, InetAddress.getByName("localhost"))) {
      server.setSoTimeout((int) TIMEOUT.toMillis());
      nodes.movedHosts(new MovedHosts(new ScriptedNetwork(), Duration.ofMillis(20)));
      nodes.start(DEVICE, PATIENT, Behaviors.empty());
      InetAddress other = InetAddress.getByName("127.0.0.2");

      try (Socket former = accepted(server)) {
        answer(FORMER);
        answer();
        answer(other, FORMER);
        formerHostRuns = true;
        answer(other);
        assertThat(OpenSockets.isClosed(former)).isFalse();

        formerHostRuns = false;
        OpenSockets.awaitAtMost(0, List.of(former));
      }
      awaitNewConnection(server);
    }
  }

  /** The backlog may hold the device's second connection, which is reset as well. */
  private static void awaitNewConnection(ServerSocket server) throws IOException {
    try {
      accepted(server).close();
    } catch (SocketException | SSLException reset) {
      accepted(server).close();
    }
  }

  /** Returns the next connection, once the device has sent its first byte. */
  private static Socket accepted(ServerSocket server) throws IOException {
    Socket socket = server.accept();
    socket.setSoTimeout((int) TIMEOUT.toMillis());
    assertThat(socket.getInputStream().read()).isEqualTo('A');
    return socket;
  }

  /** Gives this answer to several lookups. */
  private void answer(InetAddress... next) {
    addresses = List.of(next);
    int enough = lookups.get() + ENOUGH_LOOKUPS;
    LoopbackCluster.await("lookups of " + addresses, () -> lookups.get() >= enough);
  }

  private final class ScriptedNetwork implements MovedHosts.Network {
    @Override
    public List<InetAddress> resolve(String host) {
      List<InetAddress> now = addresses;
      lookups.incrementAndGet();
      return now;
    }

    @Override
    public boolean accepts(InetAddress address, int port) {
      return formerHostRuns && address.equals(FORMER);
    }
  }
}
