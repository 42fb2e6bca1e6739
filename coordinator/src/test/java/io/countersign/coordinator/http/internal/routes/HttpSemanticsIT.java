package io.countersign.coordinator.http.internal.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.testing.TestRing;
import java.io.IOException;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the behaviour that generic HTTP clients, monitors and browsers rely on (RFC 9110, RFC
 * 9112).
 */
class HttpSemanticsIT {
  private static final TestRing RING = TestRing.shared(2, 3, 2, 2);
  private static final byte[] DOCUMENT = "A lease.".getBytes(StandardCharsets.UTF_8);
  private static final String CHUNKED =
      "POST /v1/requests HTTP/1.1\r\nContent-Type: application/json\r\nTransfer-Encoding: chunked";

  private static ApiFixture api;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    api = new ApiFixture(RING, DOCUMENT, folder);
  }

  @AfterAll
  static void end() throws Exception {
    api.end();
  }

  @Test
  void aChunkMayBeAsLargeAsABody() throws IOException {
    String body = " ".repeat(1_500_000) + api.body(api.request());

    assertThat(exchange(CHUNKED, "%x\r\n%s\r\n0\r\n\r\n".formatted(body.length(), body)))
        .startsWith("HTTP/1.1 202");
    assertThat(exchange(CHUNKED, "200001\r\n" + " ".repeat(0x200001)))
        .startsWith("HTTP/1.1 413")
        .contains("too-large");
  }

  @Test
  void theChunksOfAStrangerAreNotRead() throws Exception {
    String unfinished = CHUNKED + "\r\nHost: a\r\n\r\n200000\r\nabc";

    assertThat(exchange(HttpApiIT.withoutCertificate(RING), unfinished))
        .startsWith("HTTP/1.1 401")
        .contains("Connection: close");
  }

  @Test
  void aWrongMethodIsToldTheRightOnes() throws Exception {
    Map<String, String> allowed =
        Map.of(
            "DELETE /v1/requests", "GET, HEAD, POST",
            "POST /v1/status", "GET, HEAD",
            "GET /v1/requests/abcd/cancel", "POST",
            "GET /v1/inbox/abcd/approval", "POST",
            "POST /v1/inbox/abcd/content", "GET, HEAD",
            "GET /v1/tokens/ci/end", "POST",
            "GET /v1/records", "POST");
    for (Map.Entry<String, String> call : allowed.entrySet()) {
      assertThat(exchange(call.getKey() + " HTTP/1.1", ""))
          .as(call.getKey())
          .startsWith("HTTP/1.1 405")
          .contains("\r\nAllow: " + call.getValue() + "\r\n");
    }
    assertThat(api.send("DELETE", "/v1/nothing", "", "").statusCode()).isEqualTo(404);
  }

  @Test
  void headIsGetWithoutTheBody() throws Exception {
    for (String path : new String[] {"/v1/keys/main/public.pem", "/v1/openapi.json"}) {
      String type = api.send(path, "", "").headers().firstValue("Content-Type").orElseThrow();

      assertThat(exchange("HEAD " + path + " HTTP/1.1", ""))
          .startsWith("HTTP/1.1 200")
          .contains("Content-Type: " + type + "\r\n")
          .endsWith("\r\n\r\n");
    }
  }

  @Test
  void anIdempotencyKeyMayBeQuoted() throws IOException {
    SignedRequest request = api.request();
    String nonce = request.request().nonce();

    assertThat(submit(request, '"' + "0".repeat(32) + '"')).startsWith("HTTP/1.1 400");
    assertThat(submit(request, '"' + nonce + '"')).startsWith("HTTP/1.1 202");
    assertThat(submit(request, nonce)).startsWith("HTTP/1.1 200");
  }

  @Test
  void anEventSourceIsToldToStopAfterTheFinalEvent() throws Exception {
    String events = "/v1/requests/" + api.submit().id().hex() + "/events";

    assertThat(api.send(events, "", "").body()).endsWith("\nid: end\n\n").containsOnlyOnce("\nid:");
    assertThat(exchange("GET " + events + " HTTP/1.1\r\nLast-Event-ID: end", ""))
        .startsWith("HTTP/1.1 204");
    assertThat(api.send(events, "", "").body()).as("a new listener").contains("\"signed\"");
  }

  @Test
  void aStandbyAnswersAboutItself(@TempDir Path folder) throws Exception {
    ApiFixture own = new ApiFixture(RING, DOCUMENT, folder);
    try {
      assertThat(own.send("/v1/metrics", "", "").body())
          .contains("\ncountersign_coordinator_serving 1.0\n");

      own.standBy();

      HttpResponse<String> metrics = own.send("/v1/metrics", "", "");
      assertThat(metrics.statusCode()).isEqualTo(200);
      assertThat(metrics.body().lines().filter(line -> !line.startsWith("#")))
          .containsExactly("countersign_coordinator_serving 0.0");
      assertThat(ApiFixture.json(own.send("/v1/formats", "", "")).get("nodes")).isEmpty();
      assertThat(own.send("/v1/health", "", "").statusCode()).isEqualTo(503);
    } finally {
      own.end();
    }
  }

  private static String submit(SignedRequest request, String key) throws IOException {
    String body = api.body(request);
    return exchange(
        "POST /v1/requests HTTP/1.1\r\nContent-Type: application/json\r\nIdempotency-Key: "
            + key
            + "\r\nContent-Length: "
            + body.length(),
        body);
  }

  private static String exchange(String head, String body) throws IOException {
    return exchange(
        RING.tls(TestRing.REQUESTER), head + "\r\nHost: a\r\nConnection: close\r\n\r\n" + body);
  }

  /** Everything that the server sends until it closes the connection. */
  private static String exchange(SSLContext tls, String request) throws IOException {
    try (Socket socket = tls.getSocketFactory().createSocket("127.0.0.1", api.port())) {
      socket.setSoTimeout(60_000);
      socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
