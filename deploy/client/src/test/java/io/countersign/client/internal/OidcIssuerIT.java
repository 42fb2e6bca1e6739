package io.countersign.client.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.countersign.client.ClientException;
import io.countersign.client.internal.http.Retries;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;

/** A job's token call, against a mock of the token service. */
class OidcIssuerIT {
  private final List<Long> pauses = new ArrayList<>();

  /** Each answer is a status and any Retry-After. Status 0 breaks off in the body. */
  private String token(String... answers) throws Exception {
    Queue<String> script = new ConcurrentLinkedQueue<>(List.of(answers));
    HttpServer mock =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    mock.createContext(
        "/",
        call -> {
          String[] answer = script.remove().split(" ", 2);
          int status = Integer.parseInt(answer[0]);
          if (answer.length > 1) {
            call.getResponseHeaders().set("Retry-After", answer[1]);
          }
          byte[] body = "{\"value\":\"token\"}".getBytes(UTF_8);
          call.sendResponseHeaders(status == 0 ? 200 : status, status == 0 ? 99 : body.length);
          call.getResponseBody().write(body);
          // Unless a part of the answer has arrived, the JDK repeats the call by itself.
          call.getResponseBody().flush();
          call.getResponseBody().close();
        });
    mock.start();
    try {
      return OidcIssuer.token(
          Map.of(
              "ACTIONS_ID_TOKEN_REQUEST_URL",
              "http://localhost:" + mock.getAddress().getPort() + "/token",
              "ACTIONS_ID_TOKEN_REQUEST_TOKEN",
              "mock"),
          "ring",
          new Retries(
              Retries.PATIENT.pauses(),
              () -> Instant.ofEpochSecond(pauses.stream().mapToLong(Long::longValue).sum()),
              time -> pauses.add(time.toSeconds())));
    } finally {
      mock.stop(0);
      assertThat(script).isEmpty();
    }
  }

  @Test
  void asksAgainNoSoonerThanTheServiceWants() throws Exception {
    assertThat(token("0", "429 20", "503 Thu, 01 Jan 1970 00:00:51 GMT", "200")).isEqualTo("token");
    assertThat(pauses).containsExactly(1L, 20L, 30L);
  }

  @Test
  void anOutageEndsAsATransientFailure() {
    assertThatThrownBy(() -> token("500 soon", "502", "504", "503"))
        .hasMessageContainingAll("status 503", "try again")
        .isInstanceOfSatisfying(
            ClientException.class, e -> assertThat(e.transientFailure()).isTrue());
    assertThat(pauses).containsExactly(1L, 3L, 9L);
  }

  @Test
  void neitherARefusalNorALongPauseIsWaitedFor() {
    assertThatThrownBy(() -> token("403")).isInstanceOf(IOException.class);
    assertThatThrownBy(() -> token("429 3600")).isInstanceOf(ClientException.class);
    assertThat(pauses).isEmpty();
  }
}
