package io.countersign.coordinator.http.internal.routes;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.http.HttpSetup;
import io.countersign.coordinator.internal.support.ApiPort;
import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.web.internal.Peer;
import io.countersign.web.internal.Reply;
import io.countersign.web.internal.Request;
import io.countersign.web.internal.WebListener;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Starts the coordinator's HTTPS API, and creates its handlers for a serving and for a standby
 * coordinator.
 */
public final class ApiServer {
  private static final int HEADER_LINES = 64;

  /** Strangers can cause the work of these threads, so they are few. */
  private static final int THREADS = 4;

  private static final Reply LATE = Problem.timeout().response();

  private ApiServer() {}

  /** Answers the API's requests: {@link #serving} or {@link #standingBy}. */
  @FunctionalInterface
  public interface Handler {
    CompletionStage<Reply> answer(Request request);
  }

  /**
   * Returns the handler of a serving coordinator.
   *
   * @param agreement its agreement key, without which it takes no sealed calls
   */
  public static Handler serving(
      ActorSystem<?> system,
      ActorRef<CoordinatorCommand> coordinator,
      HttpSetup setup,
      Optional<AgreementKey> agreement) {
    return new Routes(system, coordinator, setup, agreement)::answer;
  }

  /**
   * Returns the handler of a standby. It serves only its own metrics and format version, and
   * answers all else with the problem {@code standby}.
   *
   * @param who describes the serving coordinator
   */
  public static Handler standingBy(Supplier<String> who) {
    return request -> CompletableFuture.completedFuture(standby(request, who));
  }

  private static Reply standby(Request request, Supplier<String> who) {
    List<String> path = request.isGet() ? request.segments() : List.of();
    if (path.equals(List.of("v1", "metrics"))) {
      return Metrics.response(Metrics.standby());
    }
    if (path.equals(List.of("v1", "formats")) && ClientIdentity.hasCertificate(request)) {
      return RecordRoutes.formats(Map.of(), Map.of(), /* subjects= */ false);
    }
    return Problem.standby(who.get()).response();
  }

  /**
   * Listens until the listener is closed or the actor system ends.
   *
   * @param proxies the addresses that may name their client with the PROXY protocol
   * @throws IOException if the address cannot be bound
   */
  public static WebListener listen(
      ActorSystem<?> system, Handler handler, HttpSetup setup, Set<InetAddress> proxies)
      throws IOException {
    HttpSetup.Limits limits = setup.limits();
    WebListener listener =
        WebListener.start(
            "api",
            new InetSocketAddress(setup.host(), setup.port()),
            Optional.of(setup.tls()),
            new WebListener.Limits(
                limits.connections(),
                limits.idle(),
                HEADER_LINES,
                WebListener.Limits.HEAD_TIME,
                THREADS),
            new WebListener.Fairness(ApiPort.get(system).throttle(), proxies),
            new Service(
                handler, setup.ring(), limits.waitMax().plus(limits.answer()).plusSeconds(5)));
    system.classicSystem().registerOnTermination(listener::close);
    return listener;
  }

  /** Returns the problem document for a request that is not valid HTTP, or is past a limit. */
  public static Reply unreadable(int status, String reason) {
    return (status == 500 ? Problem.internal() : Problem.unreadable(status, Name.printable(reason)))
        .response();
  }

  /**
   * Connects a handler to the listener. It treats HEAD as GET, and ends calls that take too long.
   *
   * @param deadline longer than any long poll. It ends a call for which a database never answers
   */
  private record Service(Handler handler, Ring ring, Duration deadline)
      implements WebListener.Service {
    @Override
    public CompletionStage<Reply> answer(Request request) {
      Request routed = request.method().equals("HEAD") ? request.withMethod("GET") : request;
      return handler
          .answer(routed)
          .toCompletableFuture()
          .copy()
          .completeOnTimeout(LATE, deadline.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public Reply refusal(int status, String reason) {
      return unreadable(status, reason);
    }

    /** Returns true for any client certificate, because the handshake accepts only the ring's. */
    @Override
    public boolean isKnown(Peer peer) {
      return !peer.certificates().isEmpty();
    }

    @Override
    public Optional<String> ownerOfReservedPlace(Peer peer) {
      return PeerRoutes.coordinator(peer, ring);
    }
  }
}
