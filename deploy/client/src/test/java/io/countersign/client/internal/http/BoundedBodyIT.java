package io.countersign.client.internal.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Against a server that says what it likes and leaves its connection open (I8). */
@Timeout(60)
@SuppressWarnings("AddressSelection") // A literal address has no alternatives.
class BoundedBodyIT {
  private static Octets answered(int length, String body, Duration timeout) throws Exception {
    return answered(
        Integer.toString(length),
        body,
        (client, request) -> client.send(request, head -> new BoundedBody(4, timeout)).body());
  }

  private interface Exchange {
    Octets of(HttpClient client, HttpRequest request) throws Exception;
  }

  private static Octets answered(String length, String body, Exchange exchange) throws Exception {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      HttpClient client =
          HttpClient.newBuilder()
              .version(HttpClient.Version.HTTP_1_1)
              .executor(Runnable::run)
              .build();
      HttpRequest request =
          HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.getLocalPort())).build();
      FutureTask<Octets> answer = new FutureTask<>(() -> exchange.of(client, request));
      new Thread(answer).start();
      try (Socket line = server.accept()) {
        line.setSoTimeout(30_000);
        assertThat(line.getInputStream().read()).isEqualTo('G');
        String head =
            "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: " + length + "\r\n\r\n";
        line.getOutputStream().write((head + body).getBytes(StandardCharsets.US_ASCII));
        if (!body.isEmpty()) {
          // This ends when the client hangs up.
          line.getInputStream().transferTo(OutputStream.nullOutputStream());
        }
        return answer.get();
      }
    }
  }

  @Test
  void aHeadThatIsNoneFailsAsTheNetworkDoes() {
    assertThatThrownBy(() ->
            answered(
                "many",
                "",
                (client, request) ->
                    new WebClient(Duration.ofMinutes(1)).exchange(request, 4).body()))
        .hasCauseInstanceOf(IOException.class);
  }

  @Test
  void anExcerptIsTheStartOfALongerOne() throws Exception {
    Octets start =
        answered(
            "9999",
            "x".repeat(3000),
            (client, request) -> new WebClient(Duration.ofMinutes(1)).excerpt(request).body());
    assertThat(start.length()).isEqualTo(2048);
  }

  @Test
  void theLongestIsRead() throws Exception {
    assertThat(answered(4, "abcd", Duration.ofMinutes(1)).hex()).isEqualTo("61626364");
  }

  @Test
  void aLongerOneIsGivenUpAtOnce() {
    assertThatThrownBy(() -> answered(1_000, "abcde", Duration.ofMinutes(1)))
        .hasCauseInstanceOf(IOException.class)
        .hasRootCauseMessage("the answer has more than 4 bytes");
  }

  @Test
  void oneThatNeverEndsIsGivenUpInTime() {
    assertThatThrownBy(() -> answered(4, "ab", Duration.ofMillis(200)))
        .hasCauseInstanceOf(IOException.class)
        .hasRootCauseInstanceOf(TimeoutException.class);
  }
}
