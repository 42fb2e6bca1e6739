package io.countersign.coordinator.http.internal;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorSystem;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.settings.ServerSettings;
import akka.testkit.javadsl.TestKit;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Calls a listener on loopback that has one turn to give, and a clock that stands still. */
class ListenerIT implements Listener.Service {
  private static final String HEADER = "PROXY TCP4 192.0.2.1 192.0.2.2 1 443\r\n";
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private final ActorSystem system =
      ActorSystem.create(
          "listener",
          ConfigFactory.parseString("akka { loglevel = OFF, actor.provider = local }")
              .withFallback(ConfigFactory.defaultReference()));
  private final AtomicLong nanos = new AtomicLong();
  private final Allowance allowance = new Allowance(new Allowance.Rate(1, 1, 1), nanos::get);
  private int port;

  @Override
  public CompletionStage<HttpResponse> answer(HttpRequest request, InetAddress caller) {
    if (request.getUri().path().equals("/proof")) {
      Listener.proved(request);
    }
    return CompletableFuture.completedFuture(
        HttpResponse.create()
            .withEntity(Thread.currentThread().getName() + " " + caller.getHostAddress()));
  }

  @Override
  public boolean isStranger(HttpRequest request, @Nullable HttpResponse answer) {
    return true;
  }

  @BeforeEach
  void listen() {
    var fairness =
        new Listener.Fairness(
            allowance,
            Set.of(InetAddress.getLoopbackAddress()),
            "countersign.coordinator.api-dispatcher");
    port =
        new Listener(
                system,
                ServerSettings.create(system),
                Optional.empty(),
                64,
                PATIENCE.multipliedBy(4),
                this,
                fairness)
            .bind("127.0.0.1", 0)
            .toCompletableFuture()
            .join()
            .localAddress()
            .getPort();
  }

  @AfterEach
  void stop() {
    TestKit.shutdownActorSystem(system);
  }

  private Socket call(String from, String before, String path) throws IOException {
    Socket socket = new Socket("127.0.0.1", port, InetAddress.getByName(from), 0);
    socket.setSoTimeout((int) PATIENCE.toMillis());
    socket
        .getOutputStream()
        .write(
            (before + "GET " + path + " HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n")
                .getBytes(US_ASCII));
    return socket;
  }

  private static String reply(Socket socket) throws IOException {
    try (socket) {
      return new String(socket.getInputStream().readAllBytes(), US_ASCII);
    }
  }

  private void awaitWaiting(boolean expected) {
    new TestKit(system).awaitCond(PATIENCE, () -> allowance.hasWaiting() == expected);
  }

  @Test
  void onlyAConfiguredProxyNamesItsClient() throws IOException {
    assertThat(reply(call("127.0.0.1", HEADER, "/"))).endsWith(" 192.0.2.1");
    assertThat(reply(call("127.0.0.1", "", "/"))).endsWith(" 127.0.0.1").contains("api-dispatcher");
    assertThat(reply(call("127.0.0.2", HEADER, "/"))).doesNotStartWith("HTTP/1.1 200");
  }

  @Test
  void aStrangerWaitsAndOneWhoGivesUpLeavesTheQueue() throws IOException {
    assertThat(reply(call("127.0.0.2", "", "/"))).endsWith(" 127.0.0.2");
    Socket impatient = call("127.0.0.2", "", "/");
    awaitWaiting(true);
    impatient.close();
    awaitWaiting(false);
    Socket patient = call("127.0.0.2", "", "/");
    awaitWaiting(true);
    nanos.addAndGet(PATIENCE.toNanos());
    assertThat(reply(patient)).endsWith(" 127.0.0.2");
  }

  @Test
  void furtherCallsOfAConnectionWaitToo() throws IOException {
    Socket twice = call("127.0.0.2", "GET / HTTP/1.1\r\nHost: a\r\n\r\n", "/");
    awaitWaiting(true);
    nanos.addAndGet(PATIENCE.toNanos());
    assertThat(reply(twice).split("HTTP/1.1 200", -1)).hasSize(3);
  }

  @Test
  void proofReturnsTheTurn() throws IOException {
    for (int i = 0; i < 5; i++) {
      assertThat(reply(call("127.0.0.2", "", "/proof"))).endsWith(" 127.0.0.2");
    }
  }
}
