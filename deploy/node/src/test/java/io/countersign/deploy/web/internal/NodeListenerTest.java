package io.countersign.deploy.web.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.testing.TestRing;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;

class NodeListenerTest {
  private static final TestRing RING = TestRing.of(2, 3);
  private static final Clock STOPPED = Clock.fixed(Instant.EPOCH, ZoneOffset.UTC);
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  @Test
  void servesItsRoutesAndRefusesEverythingElse() throws IOException {
    SSLContext tls = RING.tls(RING.ring().parties(Role.AGENTS).get(0).name());
    Map<String, NodeListener.Route> routes =
        Map.of(
            "/echo", new NodeListener.Route(4, body -> body),
            "/no",
                new NodeListener.Route(
                    4,
                    body -> {
                      throw new EvidenceException("check", "reason");
                    }));
    try (NodeListener listener =
        new NodeListener(
            new InetSocketAddress(LOOPBACK, 0),
            () -> tls,
            tls.getDefaultSSLParameters(),
            routes,
            STOPPED)) {
      assertThat(send(listener, "POST /echo", 4, "ping"))
          .startsWith("HTTP/1.1 200")
          .endsWith("ping");
      assertThat(send(listener, "POST /no", 0, ""))
          .startsWith("HTTP/1.1 400")
          .contains("\"code\":\"check\"");
      assertThat(send(listener, "POST /echo", 5, "large")).startsWith("HTTP/1.1 413");
      assertThat(send(listener, "GET /echo", 0, "")).startsWith("HTTP/1.1 404");
    }
  }

  @Test
  void limitsTheRateOfEachAddress() throws IOException {
    CallRate rate = new CallRate(STOPPED);
    assertThat(
            IntStream.range(0, 2 * CallRate.PER_SECOND).filter(i -> rate.admits(LOOPBACK)).count())
        .isEqualTo(CallRate.PER_SECOND);
    assertThat(rate.admits(InetAddress.getByAddress(new byte[] {127, 0, 0, 2}))).isTrue();
  }

  private static String send(NodeListener to, String line, int length, String body)
      throws IOException {
    try (Socket socket =
        RING.tls(TestRing.REQUESTER).getSocketFactory().createSocket(LOOPBACK, to.port())) {
      String request =
          "%s HTTP/1.1\r\nHost: node\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s"
              .formatted(line, length, body);
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
    }
  }
}
