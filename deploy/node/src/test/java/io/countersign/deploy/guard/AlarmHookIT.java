package io.countersign.deploy.guard;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.countersign.deploy.notify.internal.WebhookSecret;
import io.countersign.device.Alarm;
import io.countersign.device.Severity;
import io.countersign.device.ThreatEvent;
import io.countersign.protocol.testing.TestPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests alarm delivery to a local webhook server. */
class AlarmHookIT {
  private static final Instant NOW = Instant.parse("2026-11-22T08:00:00Z");
  private static final List<Duration> QUICK = List.of(Duration.ofMillis(1), Duration.ofMillis(1));

  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private final BlockingQueue<JsonNode> taken = new LinkedBlockingQueue<>();
  private final AtomicInteger refusals = new AtomicInteger();
  private final AtomicInteger tries = new AtomicInteger();
  private final CountDownLatch held = new CountDownLatch(1);
  private volatile boolean holding;

  AlarmHookIT() throws IOException {
    server.createContext("/hook", this::answer);
    server.start();
  }

  @AfterEach
  void end() {
    held.countDown();
    server.stop(0);
  }

  private void answer(HttpExchange exchange) throws IOException {
    byte[] body = exchange.getRequestBody().readAllBytes();
    tries.incrementAndGet();
    if (holding) {
      try {
        held.await();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
    boolean refused = refusals.getAndUpdate(left -> Math.max(0, left - 1)) > 0;
    if (!refused) {
      taken.add(new ObjectMapper().readTree(body));
    }
    exchange.sendResponseHeaders(refused ? 503 : 204, -1);
    exchange.close();
  }

  private AlarmHook hook() {
    URI uri = URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/hook");
    return new AlarmHook(uri, "local", Clock.fixed(NOW, ZoneOffset.UTC), QUICK, new byte[0]);
  }

  private static Alarm alarm(int count) {
    return new Alarm(
        "amber",
        ThreatEvent.MISSING_BEATS,
        Severity.CRITICAL,
        count,
        Duration.ofMinutes(1),
        "alarm");
  }

  private JsonNode next() throws InterruptedException {
    JsonNode body = taken.poll(60, TimeUnit.SECONDS);
    assertThat(body).isNotNull();
    return body;
  }

  @Test
  void anAlarmIsPostedWithAllThatPeopleNeed() throws InterruptedException {
    try (AlarmHook hook = hook()) {
      hook.raise(alarm(3));
      assertThat(next().toString())
          .isEqualTo(
              "{\"v\":1,\"ring\":\"local\",\"device\":\"amber\",\"event\":\"missing-beats\","
                  + "\"severity\":\"critical\",\"count\":3,\"withinMillis\":60000,"
                  + "\"action\":\"alarm\",\"at\":\"2026-11-22T08:00:00Z\",\"leftOut\":0}");
    }
  }

  @Test
  void aHookThatRefusesIsTriedAgainAndThenGivenUpAndTheNextGoesOut() throws InterruptedException {
    try (AlarmHook hook = hook()) {
      refusals.set(2);
      hook.raise(alarm(1));
      assertThat(next().get("count").asInt()).isEqualTo(1);
      assertThat(tries.get()).isEqualTo(3);

      refusals.set(3);
      hook.raise(alarm(2));
      while (refusals.get() > 0) {
        Thread.onSpinWait();
      }
      hook.raise(alarm(3));
      assertThat(next().get("count").asInt()).isEqualTo(3);
    }
  }

  @Test
  void whoeverRaisesWaitsForNothingAndWhatHasNoPlaceIsCounted() throws InterruptedException {
    holding = true;
    try (AlarmHook hook = hook()) {
      for (int i = 0; i < AlarmHook.QUEUE_CAPACITY + 7; i++) {
        hook.raise(alarm(i));
      }
      holding = false;
      held.countDown();
      List<Integer> counts = new ArrayList<>();
      for (int i = 0; i < AlarmHook.QUEUE_CAPACITY; i++) {
        JsonNode body = next();
        counts.add(body.get("count").asInt());
        assertThat(body.get("leftOut").asInt()).isZero();
      }
      assertThat(counts).hasSize(AlarmHook.QUEUE_CAPACITY).isSorted().startsWith(0);
      hook.raise(alarm(1_000));
      assertThat(next().get("leftOut").asInt()).isEqualTo(7);
    }
  }

  @Test
  void whatWaitsAtTheEndIsStillSaid() {
    AlarmHook hook = hook();
    hook.raise(alarm(1));
    hook.raise(alarm(2));
    hook.close();
    assertThat(taken).hasSize(2);
    hook.raise(alarm(3));
    assertThat(taken).hasSize(2);
  }

  @Test
  void aHookThatIsNotThereHoldsNobodyUp() {
    int port = TestPorts.reserve();
    AlarmHook hook =
        new AlarmHook(
            URI.create("http://127.0.0.1:" + port),
            "local",
            Clock.systemUTC(),
            List.of(),
            new byte[0]);
    hook.raise(alarm(1));
    hook.close();
    assertThat(taken).isEmpty();
  }

  private URI at(String path) {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort() + path);
  }

  @Test
  void anAnswerWhoseBodyNeverComesDelaysNoLaterAlarm() throws InterruptedException {
    server.createContext(
        "/stalls",
        exchange -> {
          taken.add(new ObjectMapper().readTree(exchange.getRequestBody().readAllBytes()));
          exchange.sendResponseHeaders(200, 1000);
          exchange.getResponseBody().flush();
        });
    try (AlarmHook hook =
        new AlarmHook(at("/stalls"), "local", Clock.systemUTC(), QUICK, new byte[0])) {
      hook.raise(alarm(1));
      hook.raise(alarm(2));

      assertThat(next().get("count").asInt()).isEqualTo(1);
      assertThat(next().get("count").asInt()).isEqualTo(2);
    }
  }

  @Test
  void aPostIsSignedWithTheKeyInTheGuardsFolder(@TempDir Path folder) throws Exception {
    CompletableFuture<List<String>> post = new CompletableFuture<>();
    server.createContext(
        "/signed",
        exchange -> {
          var headers = exchange.getRequestHeaders();
          String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
          String signed =
              headers.getFirst("webhook-id") + "." + headers.getFirst("webhook-timestamp");
          post.complete(List.of(signed + "." + body, headers.getFirst("webhook-signature")));
          exchange.sendResponseHeaders(204, -1);
          exchange.close();
        });
    byte[] secret = WebhookSecret.of(folder);
    try (AlarmHook hook = new AlarmHook(at("/signed"), "local", Clock.systemUTC(), QUICK, secret)) {
      hook.raise(alarm(1));
      List<String> got = post.get(60, TimeUnit.SECONDS);

      String stored = Files.readString(folder.resolve("webhook.secret")).strip();
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(
          new SecretKeySpec(
              Base64.getDecoder().decode(stored.substring("whsec_".length())), "HmacSHA256"));
      assertThat(got.get(1))
          .isEqualTo(
              "v1," + Base64.getEncoder().encodeToString(mac.doFinal(got.get(0).getBytes(UTF_8))));
      assertThat(WebhookSecret.of(folder)).isEqualTo(secret);
    }
  }

  @Test
  void theLogDoesNotShowTheHooksToken() throws InterruptedException {
    BlockingQueue<String> logged = new LinkedBlockingQueue<>();
    AppenderBase<ILoggingEvent> appender =
        new AppenderBase<>() {
          @Override
          protected void append(ILoggingEvent event) {
            logged.add(event.getFormattedMessage());
          }
        };
    appender.start();
    Logger logger = (Logger) LoggerFactory.getLogger(AlarmHook.class);
    logger.addAppender(appender);
    try (AlarmHook hook =
        new AlarmHook(at("/T0KEN?T0KEN"), "local", Clock.systemUTC(), QUICK, new byte[0])) {
      hook.raise(alarm(1));

      assertThat(logged.poll(60, TimeUnit.SECONDS)).contains("127.0.0.1").doesNotContain("T0KEN");
    } finally {
      logger.detachAppender(appender);
    }
  }
}
