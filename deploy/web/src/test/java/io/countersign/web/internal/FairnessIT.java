package io.countersign.web.internal;

import static io.countersign.web.internal.TestListener.PATIENCE;
import static io.countersign.web.internal.TestListener.reply;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.HexFormat;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls a listener on loopback that has one turn to give, and a clock that stands still. */
class FairnessIT {
  private static final String HEADER = "PROXY TCP4 192.0.2.1 192.0.2.2 1 443\r\n";
  private static final String BINARY = "0d0a0d0a000d0a515549540a";

  private final AtomicLong nanos = new AtomicLong();
  private final ConnectionThrottle allowance =
      new ConnectionThrottle(new ConnectionThrottle.Rate(1, 1, 1), nanos::get);
  private final TestListener listener;

  FairnessIT() throws IOException {
    var fairness = new WebListener.Fairness(allowance, Set.of(InetAddress.getLoopbackAddress()));
    listener = new TestListener(TestListener.LIMITS, fairness);
  }

  @AfterEach
  void stop() {
    listener.close();
  }

  private Socket call(String from, String before, String path) throws IOException {
    return listener.send(
        from, before + "GET " + path + " HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n");
  }

  /** Returns a header of version 1 with its line's end, or one of version 2 from its hex digits. */
  private static String header(String text) {
    return text.startsWith("PROXY")
        ? text + "\r\n"
        : new String(HexFormat.of().parseHex(BINARY + text), ISO_8859_1);
  }

  private void awaitWaiting(boolean expected) {
    long end = System.nanoTime() + PATIENCE.toNanos();
    while (allowance.hasWaiting() != expected && System.nanoTime() - end < 0) {
      LockSupport.parkNanos(1_000_000);
    }
    assertThat(allowance.hasWaiting()).isEqualTo(expected);
  }

  @Test
  void onlyAConfiguredProxyNamesItsClient() throws IOException {
    assertThat(reply(call("127.0.0.1", HEADER, "/"))).endsWith(" 192.0.2.1").contains("tested-");
    assertThat(reply(call("127.0.0.2", HEADER, "/"))).matches("(?s)HTTP/1.1 [45].*");
  }

  @Test
  void aProxyMustSendExactlyOneHeader() throws IOException {
    assertThat(reply(call("127.0.0.1", "", "/"))).isEmpty();
    assertThat(reply(call("127.0.0.1", HEADER + HEADER, "/"))).matches("(?s)HTTP/1.1 [45].*");
  }

  @ParameterizedTest
  @CsvSource({
    "PROXY TCP6 2001:db8::1 2001:db8::2 1 443, 2001:db8:0:0:0:0:0:1",
    "PROXY UNKNOWN, 127.0.0.1",
    "2111000cc0000201c0000202000101bb, 192.0.2.1",
    "21110010c0000201c0000202000101bb04000100, 192.0.2.1",
    "2121002420010db800000000000000000000000120010db8000000000000000000000002000101bb, 2001:db8:0:0:0:0:0:1",
    "PROXY UNKNOWN what follows is ignored, 127.0.0.1",
    "2011000cc0000201c0000202000101bb, 127.0.0.1",
    "21000000, 127.0.0.1",
    "20000000, 127.0.0.1"
  })
  void bothVersionsOfTheHeaderAreReadInAnyPieces(String header, String client) throws IOException {
    Socket socket = listener.send("127.0.0.1", "");
    String request = header(header) + "GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n";
    for (byte one : request.getBytes(ISO_8859_1)) {
      socket.getOutputStream().write(one);
    }
    assertThat(reply(socket)).endsWith(" " + client);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "PROXY TCP4 192.0.2.1",
        "PROXY TCP4 localhost 192.0.2.2 1 443",
        "PROXY TCP4 192.0.2.1 localhost 1 443",
        "PROXY TCP4 2001:db8::1 2001:db8::2 1 443",
        "PROXY TCP6 192.0.2.1 192.0.2.2 1 443",
        "PROXY TCP4 192.0.2.1 192.0.2.2 1 65536",
        "PROXY UDP4 192.0.2.1 192.0.2.2 1 443",
        "2211000cc0000201c0000202000101bb",
        "2141000cc0000201c0000202000101bb",
        "PROXY TCP4 192.0.2.1 192.0.2.2 1 443                                                                                ",
        "3111000cc0000201c0000202000101bb",
        "21110004c0000201",
        "2111ffff"
      })
  void aMalformedHeaderEndsTheConnection(String header) throws IOException {
    assertThat(reply(call("127.0.0.1", header(header), "/"))).isEmpty();
  }

  @Test
  void aStrangerWaitsAndOneWhoGivesUpLeavesTheQueue() throws IOException {
    assertThat(reply(call("127.0.0.2", "", "/"))).endsWith(" 127.0.0.2");

    Socket impatient = call("127.0.0.2", "", "/");
    awaitWaiting(true);
    impatient.close();
    awaitWaiting(false);

    Socket patient = call("127.0.0.2", "", "/");
    awaitWaiting(true);
    nanos.addAndGet(PATIENCE.toNanos());
    assertThat(reply(patient)).endsWith(" 127.0.0.2");
  }

  @Test
  void furtherCallsOfAConnectionWaitToo() throws IOException {
    Socket twice = call("127.0.0.2", "GET / HTTP/1.1\r\nHost: a\r\n\r\n", "/");
    awaitWaiting(true);
    nanos.addAndGet(PATIENCE.toNanos());
    assertThat(reply(twice).split("HTTP/1.1 200", -1)).hasSize(3);
  }

  @Test
  void furtherBytesOfAConnectionWaitToo() throws IOException {
    int length = ConnectionThrottle.BYTES_PER_TURN + 40_000;
    Socket large =
        listener.send(
            "127.0.0.2",
            "POST / HTTP/1.1\r\nHost: a\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s"
                .formatted(length, "x".repeat(length)));
    awaitWaiting(true);
    assertThat(large.getInputStream().available()).isZero();
    nanos.addAndGet(PATIENCE.toNanos());
    assertThat(reply(large)).startsWith("HTTP/1.1 200");
  }

  @Test
  void proofReturnsTheTurn() throws IOException {
    for (int i = 0; i < 5; i++) {
      assertThat(reply(call("127.0.0.2", "", "/proof"))).endsWith(" 127.0.0.2");
    }
  }
}
