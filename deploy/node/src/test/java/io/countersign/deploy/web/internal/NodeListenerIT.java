package io.countersign.deploy.web.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.testing.TestRing;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Test;

class NodeListenerIT {
  private static final TestRing RING = TestRing.shared(2, 3);
  private static final int TIMEOUT_MILLIS = 20_000;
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

  @Test
  void oneAddressGetsOnlyItsShareOfConnections() throws IOException {
    List<Socket> stalled = new ArrayList<>();
    try (NodeListener listener = listen(Duration.ofMinutes(1), new NodeListener.Route(4, b -> b))) {
      for (int i = 0; i < Workers.PER_ADDRESS; i++) {
        SSLSocket socket = connect(listener);
        stalled.add(socket);
        socket.startHandshake();
      }
      try (SSLSocket extra = connect(listener)) {
        assertThatThrownBy(extra::startHandshake).isInstanceOf(IOException.class);
      }
    } finally {
      for (Socket socket : stalled) {
        socket.close();
      }
    }
  }

  @Test
  void oneAddressLeavesSlotsForOthers() throws IOException {
    Slots slots = new Slots(2, 1);
    InetAddress third = InetAddress.getByAddress(new byte[] {127, 0, 0, 3});
    assertThat(slots.take(LOOPBACK)).isTrue();
    assertThat(slots.take(LOOPBACK)).isFalse();
    assertThat(slots.take(InetAddress.getByAddress(new byte[] {127, 0, 0, 2}))).isTrue();
    assertThat(slots.take(third)).isFalse();
    slots.release(LOOPBACK);
    assertThat(slots.take(third)).isTrue();
  }

  @Test
  void dropsAStalledHandshakeHeadOrBodyButNeverInterruptsAHandler() throws IOException {
    Duration deadline = Duration.ofSeconds(1);
    int large = NodeListener.PIECE_BYTES + 1;
    NodeListener.Route slow =
        new NodeListener.Route(
            large,
            body -> {
              LockSupport.parkNanos(deadline.plusMillis(200).toNanos());
              return (body.length + " " + Thread.interrupted()).getBytes(StandardCharsets.US_ASCII);
            });
    try (NodeListener listener = listen(deadline, slow);
        Socket handshake = new Socket(LOOPBACK, listener.port());
        Socket head = connect(listener);
        Socket body = connect(listener)) {
      handshake.setSoTimeout(TIMEOUT_MILLIS);
      handshake.getOutputStream().write(22);
      write(head, "POST /call HT");
      write(body, "POST /call HTTP/1.1\r\nContent-Length: " + large + "\r\n\r\nx");
      for (Socket stalled : List.of(handshake, head, body)) {
        assertThat(stalled.getInputStream().read()).isEqualTo(-1);
      }
      assertThat(send(listener, "POST /call", large, "x".repeat(large))).endsWith(large + " false");
    }
  }

  private static NodeListener listen(Duration deadline, NodeListener.Route route)
      throws IOException {
    SSLContext tls = RING.tls(RING.ring().parties(Role.AGENTS).get(0).name());
    return new NodeListener(
        new InetSocketAddress(LOOPBACK, 0),
        () -> tls,
        tls.getDefaultSSLParameters(),
        Map.of("/call", route),
        STOPPED,
        deadline);
  }

  private static SSLSocket connect(NodeListener to) throws IOException {
    Socket socket =
        RING.tls(TestRing.REQUESTER).getSocketFactory().createSocket(LOOPBACK, to.port());
    socket.setSoTimeout(TIMEOUT_MILLIS);
    return (SSLSocket) socket;
  }

  private static void write(Socket socket, String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
  }

  private static String send(NodeListener to, String line, int length, String body)
      throws IOException {
    try (Socket socket = connect(to)) {
      String request =
          "%s HTTP/1.1\r\nHost: node\r\nContent-Length: %d\r\n\r\n%s".formatted(line, length, body);
      write(socket, request);
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
    }
  }
}
