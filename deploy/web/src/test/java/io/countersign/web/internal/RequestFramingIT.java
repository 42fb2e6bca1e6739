package io.countersign.web.internal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Sends requests with an ambiguous end to a listener on loopback. */
class RequestFramingIT {
  private static final String POST = "POST / HTTP/1.1\r\nHost: a\r\n";
  private static final String CHUNKED = POST + "Transfer-Encoding: chunked\r\n\r\n";
  private static final String CHUNKS = "2\r\nab\r\n0\r\n\r\n";
  private static final String LAST = POST + "Connection: close\r\n\r\n";
  private static final List<String> VALID =
      List.of(
          POST + "content-LENGTH:\t005 \r\n\r\n\n \r\0\u00e2",
          POST + "A: \u00c3\u00a9\r\nB: \u00e2\u0082\u00ac\r\nC: \u00f0\u009f\u0098\u0080\r\n\r\n",
          POST + "Cookie: a=caf\u00e9-noir\r\n\r\n",
          "POST / HTTP/1.1\nHost: a\nContent-Length: 2\n\nab",
          "POST / HTTP/1.0\r\nHost: a\r\nConnection: keep-alive\r\nContent-Length: 2\r\n\r\nab",
          CHUNKED + "0A;a=\"b c\"\r\n01234\n6789\r\n1\r\n\r\r\n0\r\nContent-MD5: a\r\n\r\n");

  static final List<String> AMBIGUOUS =
      List.of(
          POST + "Content-Length: 2\r\nContent-Length: 2\r\n\r\nab",
          POST + "Transfer-Encoding: gzip, chunked\r\n\r\n" + CHUNKS,
          POST + "Transfer-Encoding: \"chunked\"\r\n\r\n" + CHUNKS,
          CHUNKED + "2 \r\nab\r\n0\r\n\r\n",
          CHUNKED.replace("1.1", "1.0\r\nConnection: keep-alive") + CHUNKS,
          CHUNKED + "2\nab\r\n0\r\n\r\n",
          CHUNKED + "2;a\nab\r\n0\r\n\r\n",
          CHUNKED + "2;a\rb\r\nab\r\n0\r\n\r\n",
          CHUNKED + "2;a\1\r\nab\r\n0\r\n\r\n",
          CHUNKED + "2\r\nab\n0\r\n\r\n",
          CHUNKED + "0 " + CHUNKS,
          CHUNKED + "1000000000000000" + CHUNKS,
          POST + "Content-Length: 18446744073709551618\r\n\r\nab",
          POST + "Content-Length: 0 2\r\n\r\nab",
          POST + "Content-Length: 0\r\n 2\r\n\r\nab",
          POST + "Content-Length: 2\r\nContent-Length: 0\r\n\r\nab",
          POST + "Content-Length: 2\r\nTransfer-Encoding: chunked\r\n\r\n" + CHUNKS,
          POST + "Content-Length: 2\r\nTransfer-Encoding: \"chunked\"\r\n\r\nab",
          POST + "Content-Length:" + " ".repeat(33_000) + "2\r\n\r\nab");

  /** A parser that decodes UTF-8 would take the line's end for the rest of a character. */
  static final List<String> BROKEN_CHARACTERS =
      List.of("\u00e2\r\n", "\u00f0\u009f\r\n", "\u00c3\n");

  private static TestListener listener;

  @BeforeAll
  static void listen() throws IOException {
    listener = new TestListener(TestListener.LIMITS, WebListener.Fairness.none());
  }

  @AfterAll
  static void stop() {
    listener.close();
  }

  private static List<String> statuses(String requests) throws IOException {
    return TestListener.statuses(listener.send("127.0.0.1", requests));
  }

  private static List<String> statusesByteByByte(String requests) throws IOException {
    Socket socket = listener.send("127.0.0.1", "");
    try {
      for (byte one : requests.getBytes(ISO_8859_1)) {
        socket.getOutputStream().write(one);
      }
    } catch (SocketException refused) {
      // The answers so far can still be read.
    }
    return TestListener.statuses(socket);
  }

  @Test
  void validRequestsShareAConnection() throws IOException {
    String all = String.join("", VALID) + LAST;
    assertThat(statuses(all))
        .hasSize(VALID.size() + 1)
        .containsOnly("200")
        .isEqualTo(statusesByteByByte(all));
  }

  @ParameterizedTest
  @FieldSource("AMBIGUOUS")
  void anAmbiguousRequestIsRefusedAndEndsItsConnection(String request) throws IOException {
    String all = CHUNKED + CHUNKS + request + LAST;
    assertThat(String.join(" ", statuses(all))).matches("200 4(00|31)");
    assertThat(String.join(" ", statusesByteByByte(all))).matches("200 4(00|31)");
  }

  @Test
  void bytesThatFollowARefusedHeadDoNotCutOffTheAnswer() throws IOException {
    try (var slow = new TestListener(TestListener.LIMITS, WebListener.Fairness.none())) {
      var refusing = new CompletableFuture<Boolean>();
      var sent = new CompletableFuture<Boolean>();
      slow.beforeBadRequest =
          () -> {
            refusing.complete(true);
            sent.join();
          };
      Socket socket =
          slow.send("127.0.0.1", CHUNKED + CHUNKS + POST + "Content-Length: 0 2\r\n\r\n");
      refusing.join();
      socket.getOutputStream().write('a');
      // A whole call on another connection gives the listener time to notice that byte.
      TestListener.statuses(slow.send("127.0.0.1", LAST));
      sent.complete(true);
      assertThat(TestListener.statuses(socket)).containsExactly("200", "400");
    }
  }

  @ParameterizedTest
  @FieldSource("BROKEN_CHARACTERS")
  void aBrokenCharacterHidesNoLength(String end) throws IOException {
    String inBody = "POST /refused HTTP/1.1\r\nHost: a\r\n\r\n";
    String request =
        POST + "A: " + end + "Content-Length: " + inBody.length() + "\r\n\r\n" + inBody;
    assertThat(statuses(request + LAST)).containsExactly("200", "200");
  }

  @Test
  void aBrokenCharacterHidesNoEndOfATrailer() throws IOException {
    assertThat(statuses(CHUNKED + "0\r\nA: \u00e2\r\n\r\n" + LAST)).containsExactly("200", "200");
  }

  @Test
  void aListenerThatClosesDoesNotBlameTheCallerForTheRestOfABody() throws Exception {
    for (String begun : List.of(POST + "Content-Length: 9\r\n\r\nab", CHUNKED + "2\r\nab\r\n")) {
      Socket socket;
      try (var closing = new TestListener(TestListener.LIMITS, WebListener.Fairness.none())) {
        socket = closing.send("127.0.0.1", begun);
        closing.reading.acquire();
      }
      assertThat(TestListener.statuses(socket)).isSubsetOf("503");
    }
  }
}
