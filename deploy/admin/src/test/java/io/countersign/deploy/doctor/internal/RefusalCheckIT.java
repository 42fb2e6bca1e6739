package io.countersign.deploy.doctor.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.doctor.internal.RefusalCheck.Answer;
import io.countersign.deploy.tls.SelfSigned;
import io.countersign.deploy.tls.UnjudgedTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.time.Instant;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Test;

class RefusalCheckIT {
  private final SSLContext tls =
      UnjudgedTls.server(SelfSigned.identity("peer", Instant.now(), Duration.ofDays(1)));

  @Test
  void aPeerThatEndsEveryConnectionRefuses() throws Exception {
    assertThat(answerOfPeer(/* stops= */ false)).isEqualTo(Answer.REFUSED);
  }

  @Test
  void aPeerThatStopsAfterTheHandshakeHasNotRefused() throws Exception {
    assertThat(answerOfPeer(/* stops= */ true)).isEqualTo(Answer.NONE);
  }

  private Answer answerOfPeer(boolean stops) throws IOException, InterruptedException {
    ServerSocket listener =
        tls.getServerSocketFactory().createServerSocket(0, 1, InetAddress.getLoopbackAddress());
    Thread peer = new Thread(() -> closeAfterHandshakes(listener, stops));
    try (listener) {
      peer.start();
      return RefusalCheck.call(
          tls, new Endpoint(listener.getInetAddress().getHostAddress(), listener.getLocalPort()));
    } finally {
      peer.join();
    }
  }

  private static void closeAfterHandshakes(ServerSocket listener, boolean stops) {
    while (!listener.isClosed()) {
      try (SSLSocket connection = (SSLSocket) listener.accept()) {
        connection.startHandshake();
        if (stops) {
          listener.close();
        }
      } catch (IOException closed) {
        // The test has closed the listener, or the caller has gone.
      }
    }
  }
}
