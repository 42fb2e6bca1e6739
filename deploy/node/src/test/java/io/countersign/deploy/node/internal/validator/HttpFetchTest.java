package io.countersign.deploy.node.internal.validator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.countersign.client.internal.Deadline;
import io.countersign.protocol.internal.policy.NameLimits;
import io.countersign.protocol.testing.TestLimits;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HttpFetchTest {
  private final AtomicInteger calls = new AtomicInteger();
  private HttpServer server;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        call -> {
          calls.incrementAndGet();
          String path = call.getRequestURI().getPath();
          call.getResponseHeaders().add("Location", path.equals("/loop") ? "/loop" : "/2");
          if (path.matches("/[0-9]+")) {
            call.sendResponseHeaders(200, 0);
            call.getResponseBody()
                .write(
                    "a"
                        .repeat(Integer.parseInt(path.substring(1)))
                        .getBytes(StandardCharsets.US_ASCII));
            call.close();
          } else if (!path.equals("/silent")) {
            call.sendResponseHeaders(302, -1);
            call.close();
          }
        });
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private String fetch(String path, Duration limit, String... networks) {
    int port = server.getAddress().getPort();
    Deadline end = Deadline.after(limit);
    return new HttpFetch(
            new AddressGuard(
                NameLimits.of(TestLimits.limits("+dns:localhost")),
                AddressGuard.ranges(networks),
                port),
            new DnsLookup(Optional.empty(), end),
            end)
        .body(URI.create("http://a.localhost:" + port + path));
  }

  @Test
  void redirectsSizeAndTimeAreBounded() {
    Duration ample = Duration.ofMinutes(1);
    assertThatThrownBy(() -> fetch("/2", ample)).hasMessageContaining("no address in the networks");
    assertThat(calls).hasValue(0);
    assertThatThrownBy(() -> fetch("/loop", ample, "127.0.0.1"))
        .hasMessageContaining("more than 5");
    assertThat(calls).hasValue(6);
    assertThat(fetch("/moved", ample, "127.0.0.1")).isEqualTo("aa");
    assertThat(fetch("/1025", ample, "127.0.0.1")).isEmpty();
    assertThatThrownBy(() -> fetch("/silent", Duration.ofMillis(100), "127.0.0.1"))
        .hasMessageContaining("in time");
  }
}
