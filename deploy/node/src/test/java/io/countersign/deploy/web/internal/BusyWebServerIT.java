package io.countersign.deploy.web.internal;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.tls.UnjudgedTls;
import io.countersign.protocol.testing.TestPorts;
import io.countersign.protocol.testing.TestRing;
import io.countersign.web.internal.Reply;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** The listener of the console and of ACME serves one address while others are past its limits. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "it needs many loopback addresses")
class BusyWebServerIT {
  private static final Clock STOPPED = Clock.fixed(Instant.EPOCH, ZoneOffset.UTC);
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final int OTHER = 200;
  private static final Reply EMPTY = Reply.ok(Reply.BYTES, new byte[0]);
  private static final List<WebRoute> ROUTES =
      List.of(
          WebRoute.post(
              "/broken",
              0,
              call -> {
                throw new IOException("the disk is full");
              }),
          WebRoute.post(
              "/",
              2 << 20,
              call -> {
                var _ = call.body().read();
                return EMPTY;
              }));

  private final int port = TestPorts.reserve();
  private final List<AutoCloseable> open = new ArrayList<>();
  private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
  private final Level level = root.getLevel();
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();

  @BeforeEach
  void captureLog() {
    log.start();
    root.addAppender(log);
    root.setLevel(Level.WARN);
  }

  @AfterEach
  void close() throws Exception {
    root.detachAppender(log);
    root.setLevel(level);
    for (AutoCloseable one : open) {
      one.close();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void idleConnectionsAndUnfinishedHandshakesEvictOnlyTheirOwn(
      boolean console, @TempDir Path folder) throws IOException {
    Path passphrase = folder.resolve("passphrase");
    PrivateFiles.create(passphrase, "a passphrase for this test");
    var tls = WebCertificate.lasting(folder, "localhost", passphrase, Clock.systemUTC());
    var address = new InetSocketAddress(LOOPBACK, port);
    open.add(
        console
            ? WebServer.https(
                address, URI.create("https://localhost:" + port), tls, ROUTES, STOPPED)
            : WebServer.protocol(address, Optional.of(tls), ROUTES, Refusal::reply, STOPPED));
    Socket earlier = withTls(from(OTHER));
    assertThat(post(earlier, "/", 2)).isEqualTo(200);
    List<String> starts = List.of("", "\26\3\1", "no TLS at all\r\n");
    for (int i = 0; i < 420; i++) {
      from(1).getOutputStream().write(starts.get(i % starts.size()).getBytes(US_ASCII));
    }
    assertThat(post(withTls(from(OTHER)), "/", 2)).isEqualTo(200);
    assertThat(post(earlier, "/", 2)).isEqualTo(200);
    assertThat(log.list).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"4, 128, 2", "4, 4, 40000"})
  void bodiesThatNeverArriveLeaveRoomForAnotherAddress(int addresses, int each, int bytes)
      throws IOException {
    open.add(WebServer.loopback(port, ROUTES, STOPPED));
    for (int i = 0; i < addresses * each; i++) {
      Socket slow = from(1 + i % addresses);
      sendHead(slow, "/", bytes, "Expect: 100-continue\r\n");
      assertThat(status(slow)).isIn(100, 429, 503);
    }
    assertThat(post(from(OTHER), "/", bytes)).isEqualTo(200);
    assertThat(log.list).isEmpty();
  }

  @Test
  void anAddressUsesUpOnlyItsOwnHandshakes() throws IOException {
    AtomicInteger handshakes = new AtomicInteger();
    SSLContext tls = TestRing.shared(2, 3).tls(TestRing.COORDINATOR);
    Supplier<SSLEngine> engines =
        () -> {
          SSLEngine engine = tls.createSSLEngine();
          engine.setUseClientMode(false);
          handshakes.incrementAndGet();
          return engine;
        };
    open.add(
        new WebServer(
            new InetSocketAddress(LOOPBACK, port),
            Optional.of(engines),
            bound -> URI.create("https://localhost:" + bound),
            ROUTES,
            Optional.empty(),
            Optional.empty(),
            STOPPED,
            () -> 0));
    int share = WebServer.TURNS.burst() / 2;
    for (int i = 0; i < share + 100; i++) {
      from(1).getOutputStream().write("no TLS at all".getBytes(US_ASCII));
    }
    assertThat(post(withTls(from(OTHER)), "/", 2)).isEqualTo(200);
    assertThat(handshakes).hasValueLessThanOrEqualTo(share + 1);
  }

  @Test
  void anAddressUsesUpOnlyItsOwnRate() throws IOException {
    open.add(WebServer.loopback(port, ROUTES, STOPPED));
    Socket busy = from(1);
    for (int i = 0; i < WebCalls.PER_SECOND; i++) {
      assertThat(post(busy, "/", 0)).isEqualTo(200);
    }
    assertThat(post(busy, "/", 0)).isEqualTo(429);
    assertThat(post(from(OTHER), "/", 0)).isEqualTo(200);
  }

  @Test
  void failingCallsDoNotFillTheLog() throws IOException {
    open.add(WebServer.loopback(port, ROUTES, STOPPED));
    for (int i = 1; i <= 20; i++) {
      assertThat(post(from(i), "/broken", 0)).isEqualTo(500);
    }
    assertThat(log.list).hasSize(5);
  }

  @ParameterizedTest
  @ValueSource(strings = {"/?%zz", "/?a=%", "/?a=b=c&&=", "/?%ff", "/%"})
  void aMalformedTargetIsNotLogged(String target) throws IOException {
    open.add(WebServer.loopback(port, ROUTES, STOPPED));
    assertThat(post(from(1), target, 0)).isIn(200, 400);
    assertThat(log.list).isEmpty();
  }

  private Socket from(int host) throws IOException {
    Socket socket = new Socket(LOOPBACK, port, InetAddress.getByName("127.0.1." + host), 0);
    open.add(socket);
    socket.setSoTimeout(60_000);
    return socket;
  }

  private Socket withTls(Socket plain) throws IOException {
    return UnjudgedTls.client().getSocketFactory().createSocket(plain, "localhost", port, true);
  }

  private int post(Socket socket, String target, int bytes) throws IOException {
    sendHead(socket, target, bytes, "");
    socket.getOutputStream().write(new byte[bytes]);
    return status(socket);
  }

  private void sendHead(Socket socket, String target, int bytes, String more) throws IOException {
    String head =
        "POST %s HTTP/1.1\r\nHost: localhost:%d\r\nContent-Type: %s\r\nContent-Length: %d\r\n%s\r\n"
            .formatted(target, port, Reply.BYTES, bytes, more);
    socket.getOutputStream().write(head.getBytes(US_ASCII));
  }

  /** Reads the head of an answer. */
  private static int status(Socket socket) throws IOException {
    StringBuilder head = new StringBuilder();
    byte[] piece = new byte[4096];
    while (head.indexOf("\r\n\r\n") < 0) {
      int count = socket.getInputStream().read(piece);
      assertThat(count).as("bytes before the connection ended").isPositive();
      head.append(new String(piece, 0, count, US_ASCII));
    }
    return Integer.parseInt(head.substring(9, 12));
  }
}
