package io.countersign.admin.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.admin.internal.session.RequesterFiles.Outcome;
import io.countersign.client.ClientException;
import io.countersign.client.internal.CoordinatorConnection;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RequesterFilesIT {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final byte[] BAD_CERTIFICATE_ALERT = {21, 3, 3, 0, 2, 2, 42};

  @Test
  void aSlowCoordinatorRejectsNothing() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 1, LOOPBACK)) {
      assertThat(probe(silent.getLocalPort(), Duration.ofMillis(50))).isEqualTo(Outcome.UNREACHED);
    }
  }

  @Test
  void aStoppedCoordinatorRejectsNothing() throws Exception {
    try (Socket notListening = new Socket()) {
      notListening.bind(new InetSocketAddress(LOOPBACK, 0));
      assertThat(probe(notListening.getLocalPort(), Duration.ofMinutes(1)))
          .isEqualTo(Outcome.UNREACHED);
    }
  }

  @Test
  void anAlertIsARejection() throws Exception {
    try (ServerSocket server = new ServerSocket(0, 1, LOOPBACK)) {
      new Thread(() -> alert(server)).start();
      assertThat(probe(server.getLocalPort(), Duration.ofMinutes(1))).isEqualTo(Outcome.REJECTED);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anEndedCallIsARejectionOnlyIfTheCoordinatorOutlivesIt(boolean outlives) throws Exception {
    CoordinatorConnection unused =
        new CoordinatorConnection("coordinator", "127.0.0.1:1", SSLContext.getDefault());
    ClientException closed = new ClientException("unreachable", 0, "connection closed");
    AtomicBoolean running = new AtomicBoolean(true);
    CoordinatorConnection.Relay requester =
        (target, timeout, method) -> {
          running.set(outlives);
          throw closed;
        };
    CoordinatorConnection.Relay anonymous =
        (target, timeout, method) -> {
          if (!running.get()) {
            throw closed;
          }
          return new byte[0];
        };

    assertThat(
            RequesterFiles.isRejected(
                new CoordinatorConnection(unused, requester),
                new CoordinatorConnection(unused, anonymous)))
        .isEqualTo(outlives);
  }

  private static void alert(ServerSocket server) {
    for (int calls = 0; calls < 10; calls++) {
      try (Socket client = server.accept()) {
        client.getOutputStream().write(BAD_CERTIFICATE_ALERT);
        client.getInputStream().readAllBytes();
      } catch (IOException closed) {
        // The client has left, or the test has ended.
      }
    }
  }

  private static Outcome probe(int port, Duration timeout) throws Exception {
    return RequesterFiles.probe(
        new CoordinatorConnection("coordinator", "127.0.0.1:" + port, SSLContext.getDefault()),
        timeout);
  }
}
