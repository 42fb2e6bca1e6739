package io.countersign.client.internal.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.client.internal.CoordinatorConnection;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.URL;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class ProxiesIT {
  private static final Duration LONG = Duration.ofMinutes(1);
  private static final String LOGIN = "ada:p@ss:/+é";

  private static URL url(String text) throws IOException {
    return URI.create(text).toURL();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ''                    | ring.example.org      | false
          ''                    | localhost             | true
          ''                    | 127.3.2.1             | true
          ''                    | [::1]                 | true
          ''                    | 127.0.0.1.example.org | false
          *                     | ring.example.org      | true
          a.test, Example.ORG   | ring.example.org.     | true
          .example.org          | example.org           | true
          *.example.org         | a.b.example.org       | true
          example.org           | badexample.org        | false
          ,,.                   | example.org           | false
          example.org:443       | example.org           | true
          example.org:443       | example.org:7443      | false
          192.0.2.0/25          | 192.0.2.127           | true
          192.0.2.0/25          | 192.0.2.128           | false
          192.0.2.0/33          | 192.0.2.0             | false
          2.1                   | 192.0.2.1             | false
          192.0.2.1:7443        | 192.0.2.1:7443        | true
          ::/0                  | 192.0.2.1             | false
          2001:db8::/32         | [2001:DB8::7]         | true
          [2001:db8:0::7]:443   | [2001:db8::7]         | true
          2001:db8::7           | [2001:db8::8]         | false
          """)
  void noProxyNamesTheHostsToCallDirectly(String list, String host, boolean direct)
      throws IOException {
    Proxies proxies = new Proxies(Map.of("HTTPS_PROXY", "proxy:3128", "no_proxy", list));
    assertThat(proxies.of(url("https://" + host)).isEmpty()).isEqualTo(direct);
    assertThat(proxies.hint("https://" + host).isEmpty()).isEqualTo(direct);
  }

  @Test
  void eachSchemeHasItsVariableAndLowerCaseWins() throws IOException {
    Proxies proxies =
        new Proxies(Map.of("http_proxy", "HTTP://ada:secret@lower/", "HTTP_PROXY", "upper:1"));
    assertThat(proxies.of(url("https://a.invalid"))).isEmpty();
    assertThat(proxies.hint("http://a.invalid"))
        .contains("lower:80 of http_proxy", "add a.invalid to no_proxy")
        .doesNotContain("secret");
  }

  @ParameterizedTest
  @ValueSource(strings = {"socks5://ada:secret@p:1", "https://p", "p:99999", "http://ada:secret"})
  void anUnusableProxyFailsOnlyTheCallsThatNeedIt(String value) throws IOException {
    Proxies proxies = new Proxies(Map.of("http_proxy", value));
    assertThat(proxies.of(url("http://localhost"))).isEmpty();
    assertThatThrownBy(() -> proxies.open(url("http://a.invalid"), LONG))
        .hasMessageContaining("write http_proxy as")
        .hasMessageNotContaining("secret");
  }

  /** Runs in a child process, because Java reads its settings for tunnels once. */
  @Test
  void bothKindsOfClientLogInToTheProxyOfTheEnvironment() throws Exception {
    List<String> admitted = new CopyOnWriteArrayList<>();
    try (ServerSocket proxy = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
      new Thread(() -> serve(proxy, admitted)).start();
      ProcessBuilder child =
          new ProcessBuilder(
              Path.of(System.getProperty("java.home"), "bin", "java").toString(),
              "-XX:TieredStopAtLevel=1",
              "-cp",
              System.getProperty("java.class.path"),
              Calls.class.getName(),
              "localhost:" + proxy.getLocalPort());
      String address = "http://ada:p@ss:%2F+%C3%A9@localhost:" + proxy.getLocalPort();
      child.environment().putAll(Map.of("https_proxy", address, "http_proxy", address));
      child.environment().put("no_proxy", "other.invalid");
      Process process = child.redirectErrorStream(true).start();
      String said = new String(process.getInputStream().readAllBytes(), UTF_8);
      assertThat(process.waitFor()).as(said).isZero();
    }
    assertThat(admitted)
        .containsExactly(
            "GET http://a.invalid/x HTTP/1.1",
            "GET http://a.invalid/x HTTP/1.1",
            "CONNECT a.invalid:7443 HTTP/1.1",
            "CONNECT a.invalid:7443 HTTP/1.1",
            "CONNECT a.invalid:7443 HTTP/1.1");
  }

  /** A proxy that answers 403 to those who log in, and forwards nothing. */
  private static void serve(ServerSocket proxy, List<String> admitted) {
    String login =
        "Proxy-Authorization: Basic " + Base64.getEncoder().encodeToString(LOGIN.getBytes(UTF_8));
    while (!proxy.isClosed()) {
      try (Socket line = proxy.accept()) {
        List<String> head =
            new BufferedReader(new InputStreamReader(line.getInputStream(), ISO_8859_1))
                .lines()
                .takeWhile(text -> !text.isEmpty())
                .toList();
        boolean known = head.stream().anyMatch(login::equalsIgnoreCase);
        if (known) {
          admitted.add(head.get(0));
        }

        line.getOutputStream()
            .write(
                "HTTP/1.1 %d No\r\nProxy-Authenticate: Basic realm=\"p\"\r\nContent-Length: 0\r\nConnection: close\r\n\r\n"
                    .formatted(known ? 403 : 407)
                    .getBytes(ISO_8859_1));
      } catch (IOException closed) {
        return;
      }
    }
  }

  record Calls() {
    public static void main(String[] arguments) throws Exception {
      WebClient client = new WebClient(LONG);
      HttpRequest plain = HttpRequest.newBuilder(URI.create("http://a.invalid/x")).build();
      HttpRequest tls = HttpRequest.newBuilder(URI.create("https://a.invalid:7443/x")).build();
      assertThat(client.exchange(plain, 9).status()).isEqualTo(403);
      assertThat(Proxies.SYSTEM.open(plain.uri().toURL(), LONG).getResponseCode()).isEqualTo(403);
      assertThatThrownBy(() -> client.exchange(tls, 9)).hasMessageContaining("403");
      assertThatThrownBy(() -> Proxies.SYSTEM.open(tls.uri().toURL(), LONG).connect())
          .hasMessageContaining("403");

      Proxies wrong = new Proxies(Map.of("https_proxy", "ada:wrong@" + arguments[0]));
      WebClient refused = new WebClient(wrong, LONG, settings -> settings);
      assertThatThrownBy(() -> refused.excerpt(tls)).isInstanceOf(ProxyException.class);
      assertThatThrownBy(() -> refused.sendAsync(tls, HttpResponse.BodyHandlers.discarding()).get())
          .hasCauseInstanceOf(ProxyException.class);

      requireBlamed(arguments[0], "403");
      // Java's own setting wins over the variable, and has no login.
      System.setProperty("https.proxyHost", "localhost");
      System.setProperty("https.proxyPort", arguments[0].split(":", 2)[1]);
      requireBlamed(arguments[0], "407");
    }

    private static void requireBlamed(String proxy, String status) throws Exception {
      var ring = new CoordinatorConnection("c", "a.invalid:7443", SSLContext.getDefault());
      assertThatThrownBy(() -> ring.send("/x", LONG, HttpRequest.Builder::GET))
          .hasMessageContainingAll(
              status, "check that the proxy " + proxy, "CONNECT to a.invalid:7443")
          .hasMessageNotContaining("your network");
    }
  }
}
