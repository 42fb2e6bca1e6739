package io.countersign.client.internal.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.countersign.protocol.testing.Firewall;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WebClientIT {
  private static final Duration LONG = Duration.ofSeconds(20);
  private static final int POOLED = 5;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void forgottenConnectionsCostOneCallAndNotOneEach(boolean cancelled) throws Exception {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    holdFirstCalls(server);
    server.start();
    try (Firewall firewall = new Firewall("127.0.0.1", server.getAddress().getPort())) {
      HttpRequest.Builder get = HttpRequest.newBuilder(URI.create("http://" + firewall.address()));
      HttpRequest patient = get.timeout(LONG).build();
      WebClient client = new WebClient(LONG);
      Stream.generate(() -> client.sendAsync(patient, BodyHandlers.discarding()))
          .limit(POOLED)
          .toList()
          .forEach(CompletableFuture::join);

      firewall.forget();
      if (cancelled) {
        client.sendAsync(patient, BodyHandlers.discarding()).cancel(true);
      } else {
        HttpRequest hasty = get.timeout(Duration.ofMillis(100)).build();
        assertThatThrownBy(() -> client.exchange(hasty, 1))
            .isInstanceOf(HttpTimeoutException.class);
      }

      assertThat(client.exchange(patient, 1).status()).isEqualTo(200);
    } finally {
      server.stop(0);
    }
  }

  /** Answers the first calls together, so that each needs its own connection. */
  private static void holdFirstCalls(HttpServer server) {
    List<HttpExchange> held = new ArrayList<>();
    AtomicInteger calls = new AtomicInteger();
    server.createContext(
        "/",
        call -> {
          held.add(call);
          if (calls.incrementAndGet() >= POOLED) {
            for (HttpExchange one : held) {
              one.sendResponseHeaders(200, 0);
              one.close();
            }
            held.clear();
          }
        });
  }
}
