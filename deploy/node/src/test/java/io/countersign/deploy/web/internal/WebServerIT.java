package io.countersign.deploy.web.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.deploy.config.internal.Origin;
import io.countersign.web.internal.Reply;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WebServerIT {
  private static final int LIMIT = 100_000;
  private static final HttpClient HTTP = HttpClient.newHttpClient();
  private static final AtomicInteger ECHOED = new AtomicInteger();

  @SuppressWarnings("NullAway.Init")
  private static WebServer server;

  @BeforeAll
  static void start() throws IOException {
    WebRoute echo =
        WebRoute.post(
            "/echo",
            LIMIT,
            call -> {
              byte[] body = call.body().read();
              ECHOED.incrementAndGet();
              return Reply.ok(Reply.BYTES, body);
            });
    WebRoute files = StaticFiles.route("/io/countersign/agent/console/");
    server = WebServer.loopback(0, List.of(echo, files), Clock.systemUTC());
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static HttpRequest.Builder to(String path) {
    return HttpRequest.newBuilder(URI.create(server.origin() + path));
  }

  private static HttpRequest.Builder echo(String body) {
    return to("/echo")
        .header("Content-Type", Reply.JSON)
        .POST(HttpRequest.BodyPublishers.ofString(body));
  }

  private static HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
    return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  @Test
  void servesThePageUnderAStrictPolicy() throws Exception {
    HttpResponse<String> page = send(to("/"));
    assertThat(page.body()).contains("app.js");
    assertThat(page.headers().firstValue("Content-Security-Policy").orElseThrow())
        .contains("default-src 'none'", "require-trusted-types-for")
        .doesNotContain("unsafe");
    assertThat(page.headers().firstValue("Cache-Control")).contains("no-store");
    assertThat(page.headers().firstValue("Server")).isEmpty();
    assertThat(send(to("/core/channel.js")).headers().firstValue("Content-Type").orElseThrow())
        .startsWith("text/javascript");
  }

  @ParameterizedTest
  @CsvSource({
    "/core/, 404",
    "/none.js, 404",
    "/%2e%2e/Card.class, 400",
    "/core/%2e%2e/app.js, 404",
    "/core%2fchannel.js, 404",
    "/echo, 404"
  })
  void servesNothingElse(String path, int status) throws Exception {
    assertThat(send(to(path)).statusCode()).isEqualTo(status);
  }

  @Test
  void holdsFewLargeAnswersThatNobodyReads() throws IOException {
    Reply large = Reply.ok(Reply.BYTES, new byte[20 << 20]);
    List<WebRoute> routes = List.of(WebRoute.post("/large", 0, call -> large));
    try (WebServer own = WebServer.loopback(0, routes, Clock.systemUTC());
        Socket first = new Socket(InetAddress.getLoopbackAddress(), own.origin().getPort());
        Socket second = new Socket(InetAddress.getLoopbackAddress(), own.origin().getPort())) {
      assertThat(statusOfLarge(first)).contains(" 200 ");
      assertThat(statusOfLarge(second)).contains(" 503 ");
    }
  }

  private static String statusOfLarge(Socket socket) throws IOException {
    String head =
        "POST /large HTTP/1.1\r\nHost: localhost:%d\r\nContent-Type: %s\r\nContent-Length: 2\r\n\r\n{}"
            .formatted(socket.getPort(), Reply.JSON);
    socket.setSoTimeout(60_000);
    socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
    return new String(socket.getInputStream().readNBytes(13), StandardCharsets.US_ASCII);
  }

  @Test
  void takesItsOwnPagesCallsUpToTheLimit() throws Exception {
    String most = "x".repeat(LIMIT);
    for (int i = 0; i < 6; i++) { // More than one address may have in memory at once.
      HttpRequest.Builder own =
          echo(most).headers("Origin", server.origin().toString(), "Sec-Fetch-Site", "same-origin");
      assertThat(send(own).body()).isEqualTo(most);
    }
    assertThat(send(echo(most + "x")).statusCode()).isEqualTo(413);
  }

  @ParameterizedTest
  @CsvSource({
    "Origin, https://example.com, 403",
    "Origin, http://localhost:1, 403",
    "Origin, null, 403",
    "Origin, not an origin, 403",
    "Sec-Fetch-Site, cross-site, 403",
    "Sec-Fetch-Site, same-site, 403",
    "Content-Type, text/plain, 415",
    "Content-Type, application/x-www-form-urlencoded, 415"
  })
  void refusesCallsOfOtherSites(String header, String value, int status) throws Exception {
    int before = ECHOED.get();
    assertThat(send(echo("{}").setHeader(header, value)).statusCode()).isEqualTo(status);
    assertThat(ECHOED).hasValue(before);
  }

  @ParameterizedTest
  @CsvSource({"/, document, 200", "/, iframe, 403", "/app.js, script, 403"})
  void anotherSiteMayOnlyLinkToTheStart(String path, String use, int status) throws Exception {
    HttpRequest.Builder request =
        to(path).headers("Sec-Fetch-Site", "cross-site", "Sec-Fetch-Dest", use);
    assertThat(send(request).statusCode()).isEqualTo(status);
  }

  @ParameterizedTest
  @CsvSource({"LocalHost:PORT, 200", "rebound.example:PORT, 421", "localhost, 421"})
  void answersOnlyUnderItsOwnName(String host, int status) throws IOException {
    int port = server.origin().getPort();
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      String head = "GET / HTTP/1.1\r\nHost: " + host.replace("PORT", "" + port) + "\r\n\r\n";
      socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
      var in = new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII);
      assertThat(new BufferedReader(in).readLine()).startsWith("HTTP/1.1 " + status);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "127.0.0.1:PORT, /, 303, Location: http://localhost:PORT/",
    "[::1]:PORT, /inbox, 303, Location: http://localhost:PORT/#/inbox",
    "localhost:PORT, /request/0a1b/, 303, Location: /#/request/0a1b",
    "localhost:PORT, //example.com, 404, <a href=\"http://localhost:PORT/\">",
    "localhost:PORT, /none.html, 404, There is no such page",
    "localhost:PORT, /api/none, 404, There is no such page",
    "127.0.0.1:1, /, 421, <a href=\"http://localhost:PORT/\">",
    "rebound.example:PORT, /, 421, This server answers only at"
  })
  void aBrowserThatOpensAWrongAddressGetsARedirectOrAPage(
      String host, String path, int status, String expected) throws IOException {
    String port = String.valueOf(server.origin().getPort());
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.origin().getPort())) {
      String head =
          "GET %s HTTP/1.1\r\nHost: %s\r\nAccept: text/html,*/*;q=0.8\r\nConnection: close\r\n\r\n"
              .formatted(path, host.replace("PORT", port));
      socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
      assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
          .startsWith("HTTP/1.1 " + status)
          .contains(expected.replace("PORT", port))
          .doesNotContain("app.js", "json");
    }
  }

  @Test
  void refusesAHeadWithMoreLinesThanABrowserSends() throws Exception {
    HttpRequest.Builder request = to("/");
    for (int line = 1; line <= 40; line++) {
      request.header("X-Line-" + line, "x");
      if (line == 24) {
        assertThat(send(request).statusCode()).isEqualTo(200);
      }
    }
    assertThat(send(request).statusCode()).isIn(400, 431);
  }

  @Test
  void namesAPortInUse() {
    int port = server.origin().getPort();
    assertThatThrownBy(() -> WebServer.loopback(port, List.of(), Clock.systemUTC()))
        .hasMessageContaining(port + ": the port is in use");
  }

  @Test
  void spellsAnOriginAsBrowsersDo() {
    assertThat(Origin.https(" HTTPS://Example.com:443/")).hasToString("https://example.com");
    assertThat(Origin.https("https://[::1]:8443")).hasToString("https://[::1]:8443");
    for (String bad :
        List.of(
            "http://a", "https://a/b", "https://u@a", "https://a:0", "https://a#x", "a:1", "")) {
      assertThatThrownBy(() -> Origin.https(bad)).hasMessageContaining("need https://HOST");
    }
  }
}
