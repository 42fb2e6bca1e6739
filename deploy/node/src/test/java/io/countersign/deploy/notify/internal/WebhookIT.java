package io.countersign.deploy.notify.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.slf4j.helpers.NOPLogger;

class WebhookIT {
  @Test
  void aRefusalShowsTheStartOfItsBodyAsTextWithoutTheToken() throws Exception {
    HttpServer mock =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    mock.createContext(
        "/",
        call -> {
          String body = "rate_limited\r\n\u001b[2J" + call.getRequestURI() + "x".repeat(9000);
          call.getResponseHeaders().set("Retry-After", "120");
          call.sendResponseHeaders(429, 0);
          call.getResponseBody().write(body.getBytes(UTF_8));
          call.close();
        });
    mock.start();
    try {
      URI url = URI.create("http://localhost:" + mock.getAddress().getPort() + "/hook/topsecret");
      assertThatThrownBy(
              () -> new Webhook(Clock.systemUTC()).post(url, new byte[0], "", new byte[1]))
          .isInstanceOfSatisfying(
              DeliveryQueue.Declined.class,
              declined -> {
                assertThat(declined.hold).hasSeconds(120);
                assertThat(declined.getMessage())
                    .startsWith("it answered 429: rate_limited ")
                    .doesNotContain("\n", "\u001b", "topsecret")
                    .hasSizeLessThan(400);
              });
    } finally {
      mock.stop(0);
    }
  }

  @Test
  void aPauseThatTheReceiverAsksForHoldsTheNextMessageToo() throws Exception {
    Duration pause = Duration.ofMillis(50);
    CompletableFuture<Long> next = new CompletableFuture<>();
    try (DeliveryQueue queue = new DeliveryQueue("test", 2, List.of(), NOPLogger.NOP_LOGGER)) {
      long start = System.nanoTime();
      queue.offer(
          "one",
          "mock",
          () -> {
            throw new DeliveryQueue.Declined("busy", pause);
          });
      queue.offer("two", "mock", () -> next.complete(System.nanoTime()));
      assertThat(next.get(60, TimeUnit.SECONDS) - start).isGreaterThanOrEqualTo(pause.toNanos());
    }
  }
}
