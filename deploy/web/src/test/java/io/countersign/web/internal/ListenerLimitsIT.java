package io.countersign.web.internal;

import static io.countersign.web.internal.TestListener.LIMITS;
import static io.countersign.web.internal.TestListener.reply;
import static io.countersign.web.internal.TestListener.statuses;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Takes a listener on loopback up to each of its limits, and past it. */
class ListenerLimitsIT {
  private static final String LOCAL = "127.0.0.1";
  private static final String HEAD = "POST / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n";
  private static final String CHUNKED = HEAD + "Transfer-Encoding: chunked\r\n\r\n";
  private static final int FLOOD_BYTES = 64 << 20;
  private static final Duration SHORT = Duration.ofMillis(300);

  private static TestListener listener;

  @BeforeAll
  static void listen() throws IOException {
    listener = new TestListener(LIMITS, WebListener.Fairness.none());
  }

  @AfterAll
  static void stop() {
    listener.close();
  }

  private static String ask(String request) throws IOException {
    return reply(listener.send(LOCAL, request));
  }

  /** Repeats a text after a start, and requires that the server stops taking it. */
  private static String cutOff(String start, String repeated) throws IOException {
    Socket socket = listener.send(LOCAL, start);
    byte[] bytes = repeated.repeat(8192 / repeated.length() + 1).getBytes(ISO_8859_1);
    int sent = 0;
    try {
      for (; sent < FLOOD_BYTES; sent += bytes.length) {
        socket.getOutputStream().write(bytes);
      }
    } catch (SocketException closed) {
      // That is the expected end.
    }
    assertThat(sent).isLessThan(FLOOD_BYTES);
    return reply(socket);
  }

  @Test
  void aHeadIsLimitedInBytes() throws IOException {
    String nearly = HEAD + "A: " + "b".repeat(StrictConnection.MAX_HEAD_BYTES - 100);
    assertThat(ask(nearly + "\r\n\r\n")).startsWith("HTTP/1.1 200");
    assertThat(ask(nearly + "b".repeat(200) + "\r\n\r\n"))
        .startsWith("HTTP/1.1 431")
        .endsWith("at most 32 KiB and 64 header lines");
    assertThat(cutOff("GET /", "a")).startsWith("HTTP/1.1 414");
    assertThat(cutOff(HEAD, "Connection: n" + ",a".repeat(4000) + "\r\n"))
        .startsWith("HTTP/1.1 431");
    assertThat(cutOff("", "\r\n")).startsWith("HTTP/1.1 4");
  }

  @Test
  void aHeadIsLimitedInLines() throws IOException {
    String most = HEAD + "A:\r\n".repeat(LIMITS.headerLines() - 2);
    assertThat(ask(most + "\r\n")).startsWith("HTTP/1.1 200");
    assertThat(ask(most + "A:\r\n\r\n")).startsWith("HTTP/1.1 431");
  }

  @Test
  void aTrailerAndAChunksExtensionsAreLimited() throws IOException {
    assertThat(ask(CHUNKED + "1;a=b\r\nx\r\n0\r\nA: b\r\n\r\n")).startsWith("HTTP/1.1 200");
    assertThat(cutOff(CHUNKED + "0\r\n", "A:\r\n")).startsWith("HTTP/1.1 400");
    assertThat(cutOff(CHUNKED + "0\r\nA: ", "b")).startsWith("HTTP/1.1 400");
    assertThat(cutOff(CHUNKED + "1", ";a")).startsWith("HTTP/1.1 400");
  }

  @Test
  void aBodyIsLimitedHoweverSmallItsChunksAre() throws IOException {
    String most = CHUNKED + "1\r\nx\r\n".repeat(TestListener.BODY_BYTES);
    assertThat(ask(most + "0\r\n\r\n")).startsWith("HTTP/1.1 200");
    assertThat(ask(most + "1\r\nx\r\n0\r\n\r\n")).startsWith("HTTP/1.1 413");
  }

  @Test
  void aClientThatSendsAllBeforeItReadsSeesTheRefusalAndKeepsItsConnection() throws IOException {
    int length = 16 << 20;
    String refused =
        "POST /refused HTTP/1.1\r\nHost: a\r\nContent-Length: %d\r\n\r\n%s"
            .formatted(length, "x".repeat(length));
    assertThat(statuses(listener.send(LOCAL, refused + HEAD + "\r\n")))
        .containsExactly("401", "200");
  }

  @Test
  void aClientThatAsksFirstIsNotInvitedToSendARefusedBody() throws IOException {
    String asking = " HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\nExpect: 100-continue\r\n\r\n";
    assertThat(statuses(listener.send(LOCAL, "POST /refused" + asking))).containsExactly("401");
    assertThat(statuses(listener.send(LOCAL, "POST /hurried" + asking)))
        .containsExactly("100", "408");
  }

  @Test
  void aSlowBodyIsRefusedAndEndsItsConnection() throws IOException {
    assertThat(ask("POST /hurried HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\nx"))
        .startsWith("HTTP/1.1 408")
        .contains("Connection: close");
  }

  @Test
  void aSlowHeadIsRefusedAlsoAfterAnEarlierRequest() throws IOException {
    var limits = new WebListener.Limits(8, LIMITS.idle(), 64, SHORT, 2);
    try (TestListener impatient = new TestListener(limits, WebListener.Fairness.none())) {
      assertThat(reply(impatient.send(LOCAL, HEAD)))
          .startsWith("HTTP/1.1 408")
          .endsWith("the head did not arrive in time");
      assertThat(statuses(impatient.send(LOCAL, "GET / HTTP/1.1\r\nHost: a\r\n\r\nGE")))
          .containsExactly("200", "408");
    }
  }

  @Test
  void aSilentConnectionIsClosed() throws IOException {
    var limits = new WebListener.Limits(8, SHORT, 64, LIMITS.headTime(), 2);
    try (TestListener impatient = new TestListener(limits, WebListener.Fairness.none())) {
      assertThat(reply(impatient.send(LOCAL, ""))).isEmpty();
    }
  }
}
