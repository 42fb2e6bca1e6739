package io.countersign.coordinator.http.internal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;

import akka.actor.ActorSystem;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.settings.ServerSettings;
import akka.util.ByteString;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Sends requests with an ambiguous end to a {@link Listener} on loopback. */
class RequestFramingIT {
  private static final String POST = "POST / HTTP/1.1\r\nHost: a\r\n";
  private static final String CHUNKED = POST + "Transfer-Encoding: chunked\r\n\r\n";
  private static final String CHUNKS = "2\r\nab\r\n0\r\n\r\n";
  private static final String LAST = POST + "Connection: close\r\n\r\n";
  private static final Pattern STATUS = Pattern.compile("HTTP/1\\.[01] (\\d{3})");

  private static final List<String> VALID =
      List.of(
          POST + "content-LENGTH:\t005 \r\nContent-Length: 5\r\n\r\n\n \r\0\u00e2",
          POST + "A: \u00c3\u00a9\r\nB: \u00e2\u0082\u00ac\r\nC: \u00f0\u009f\u0098\u0080\r\n\r\n",
          POST + "Cookie: a=caf\u00e9-noir\r\n\r\n",
          "POST / HTTP/1.1\nHost: a\nContent-Length: 2\n\nab",
          "POST / HTTP/1.0\r\nHost: a\r\nConnection: keep-alive\r\nContent-Length: 2\r\n\r\nab",
          CHUNKED + "0A;a=\"b c\"\r\n01234\n6789\r\n1 \r\n\r\r\n0\r\nContent-MD5: a\r\n\r\n");

  private static final List<String> AMBIGUOUS =
      List.of(
          POST + "A: \u00e2\r\nContent-Length: " + LAST.length() + "\r\n\r\n",
          POST + "A: \u00f0\u009f\r\nContent-Length: " + LAST.length() + "\r\n\r\n",
          POST + "A: \u00c3\nContent-Length: " + LAST.length() + "\r\n\r\n",
          CHUNKED + "0\r\nA: \u00e2\r\n\r\n\r\n",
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
          POST + "Content-Length:" + " ".repeat(17_000) + "2\r\n\r\nab");

  private static final ActorSystem SYSTEM =
      ActorSystem.create(
          "framing",
          ConfigFactory.parseString("akka { loglevel = OFF, actor.provider = local }")
              .withFallback(ConfigFactory.defaultReference()));

  private static int port;

  private static final class WholeBodies implements Listener.Service {
    @Override
    public CompletionStage<HttpResponse> answer(HttpRequest request, InetAddress caller) {
      return request
          .entity()
          .toStrict(60_000, SYSTEM)
          .handle((body, failure) -> HttpResponse.create().withStatus(failure == null ? 200 : 400));
    }

    @Override
    public boolean isStranger(HttpRequest request, @Nullable HttpResponse answer) {
      return false;
    }
  }

  @BeforeAll
  static void listen() {
    ServerSettings settings = ServerSettings.create(SYSTEM);
    port =
        new Listener(
                SYSTEM, settings, Optional.empty(), 64, Duration.ofMinutes(1), new WholeBodies())
            .bind("127.0.0.1", 0)
            .toCompletableFuture()
            .join()
            .localAddress()
            .getPort();
  }

  @AfterAll
  static void stop() {
    SYSTEM.terminate();
    SYSTEM.getWhenTerminated().toCompletableFuture().join();
  }

  private static List<String> statuses(String requests) {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(30_000);
      socket.getOutputStream().write(requests.getBytes(ISO_8859_1));
      String answers = new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
      return STATUS.matcher(answers).results().map(found -> found.group(1)).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(requests, e);
    }
  }

  @Test
  void validRequestsShareAConnection() {
    assertThat(statuses(String.join("", VALID) + LAST))
        .hasSize(VALID.size() + 1)
        .containsOnly("200");
  }

  @Test
  void anAmbiguousRequestIsRefusedAndEndsItsConnection() {
    assertSoftly(
        softly -> {
          for (int i = 0; i < AMBIGUOUS.size(); i++) {
            softly
                .assertThat(String.join(" ", statuses(CHUNKED + CHUNKS + AMBIGUOUS.get(i) + LAST)))
                .as("request %d", i)
                .isEqualTo("200 400");
          }
        });
  }

  @Test
  void theBoundariesOfPacketsChangeNothing() {
    for (String request : AMBIGUOUS) {
      ByteString all = ByteString.fromString(String.join("", VALID) + request + LAST, ISO_8859_1);
      RequestFraming framing = new RequestFraming(0);
      StringBuilder passed = new StringBuilder();
      for (int at = 0; at < all.length(); at++) {
        passed.append(framing.filter(all.slice(at, at + 1)).decodeString(ISO_8859_1));
      }
      assertThat(passed.toString())
          .isEqualTo(new RequestFraming(0).filter(all).decodeString(ISO_8859_1))
          .startsWith(String.join("", VALID))
          .endsWith("\0");
    }
  }
}
