package io.countersign.client.internal.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Downloads from two origins on the loopback interface. */
class WebDownloadIT {
  private static final Duration LONG = Duration.ofSeconds(20);
  private static final WebClient CLIENT = new WebClient(LONG);
  private static final String LOGIN =
      "Basic " + Base64.getEncoder().encodeToString("ada:p@ss/".getBytes(UTF_8));

  private final List<String> seen = new CopyOnWriteArrayList<>();
  private final HttpServer first = serve();
  private final HttpServer second = serve();

  WebDownloadIT() throws IOException {}

  @AfterEach
  void stop() {
    first.stop(0);
    second.stop(0);
  }

  private HttpServer serve() throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::answer);
    server.start();
    return server;
  }

  /** Answers {@code /STATUS?LOCATION} with that redirect, and other paths with the file. */
  private void answer(HttpExchange call) throws IOException {
    String path = call.getRequestURI().getPath();
    boolean known = LOGIN.equals(call.getRequestHeaders().getFirst("Authorization"));
    seen.add(path + (known ? " as ada" : ""));
    if (path.matches("/3..")) {
      call.getResponseHeaders().add("Location", call.getRequestURI().getQuery());
      call.sendResponseHeaders(Integer.parseInt(path.substring(1)), -1);
    } else if (path.equals("/private") && !known) {
      call.sendResponseHeaders(401, -1);
    } else if (path.equals("/stalls")) {
      call.sendResponseHeaders(200, 2);
      call.getResponseBody().write('f');
      call.getResponseBody().flush();
      return;
    } else {
      call.sendResponseHeaders(200, 4);
      call.getResponseBody().write("file".getBytes(UTF_8));
    }
    call.close();
  }

  private static String at(HttpServer server, String login) {
    return "http://" + login + "127.0.0.1:" + server.getAddress().getPort();
  }

  private static String fetch(String url, long offset, Duration silence) throws IOException {
    WebDownload download = new WebDownload(any -> CLIENT, silence);
    try (InputStream in = download.open(WebAddress.parse("--mirror", url), offset)) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {301, 302, 303, 307, 308})
  void theLoginFollowsARedirectOnlyWithinItsOrigin(int status) throws IOException {
    String moved = at(first, "ada:p@ss%2F@") + "/" + status + "?";

    assertThat(fetch(moved + "/private", 0, LONG)).isEqualTo("file");
    assertThat(fetch(moved + at(second, "") + "/public", 1, LONG)).isEqualTo("ile");
    assertThat(seen).contains("/private as ada").endsWith("/public");
    assertThatThrownBy(() -> fetch(moved + at(second, "") + "/private", 0, LONG))
        .hasMessageContaining("not passed on to another origin");
  }

  @Test
  void aMissingOrWrongLoginIsNamedButNotShown() {
    assertThatThrownBy(() -> fetch(at(first, "") + "/private", 0, LONG))
        .hasMessageContaining("USER:PASSWORD@");
    assertThatThrownBy(() -> fetch(at(first, "ada:wrong@") + "/private", 0, LONG))
        .hasMessage("it answers with status 401; correct the user name and password");
  }

  @Test
  void aRedirectToNoWebAddressFails() {
    assertThatThrownBy(() -> fetch(at(first, "") + "/308?mailto:ada", 0, LONG))
        .isInstanceOf(WebDownload.Refused.class);
  }

  @Test
  void aServerThatStallsTimesOut() {
    assertThatThrownBy(() -> fetch(at(first, "") + "/stalls", 0, Duration.ofSeconds(1)))
        .isInstanceOf(HttpTimeoutException.class);
  }
}
