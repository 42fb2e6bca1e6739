package io.countersign.deploy.console.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.web.internal.WebServer;
import io.countersign.protocol.testing.TestPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConsoleListenerIT {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  @Test
  void namesEachObstacleAndListensOnceNoneIsLeft(@TempDir Path folder) throws IOException {
    int port = TestPorts.reserve();
    ServerSocket other = new ServerSocket(port, 1, LOOPBACK);
    var console =
        new NodeConfig.Console(
            URI.create("https://localhost:" + port),
            new Endpoint(LOOPBACK.getHostAddress(), port),
            folder,
            List.of(),
            Optional.empty());
    AtomicInteger starts = new AtomicInteger();
    ConsoleListener.Starter starter =
        () -> {
          if (starts.incrementAndGet() == 1) {
            throw new IOException("chain.pem holds no certificate");
          }
          return WebServer.loopback(port, List.of(), Clock.systemUTC());
        };

    try (ConsoleListener listener = new ConsoleListener("agents-1", console, starter)) {
      try (other) {
        listener.listen();
        assertThat(ConsoleListener.problem(console).orElseThrow())
            .contains("cannot listen at " + console.listen(), "node configure agents-1");
      }
      listener.listen();
      assertThat(ConsoleListener.problem(console)).contains("chain.pem holds no certificate");

      listener.listen();
      listener.listen();
      assertThat(ConsoleListener.problem(console)).isEmpty();
      assertThat(starts).hasValue(2);
      new Socket(LOOPBACK, port).close();
    }
  }

  @Test
  void onlyALowPortNeedsAPrivilege() {
    assertThat(ConsoleListener.privilege("a", new Endpoint("0.0.0.0", 443)).orElseThrow())
        .contains("CAP_NET_BIND_SERVICE", "countersign@a");
    assertThat(ConsoleListener.privilege("a", new Endpoint("0.0.0.0", 1024))).isEmpty();
  }
}
