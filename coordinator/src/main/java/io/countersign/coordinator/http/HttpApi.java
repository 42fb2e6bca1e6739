package io.countersign.coordinator.http;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.http.javadsl.model.AttributeKey;
import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.settings.ServerSettings;
import akka.stream.javadsl.Tcp.ServerBinding;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.http.internal.ApiPort;
import io.countersign.coordinator.http.internal.Listener;
import io.countersign.protocol.engine.AgreementKey;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import scala.concurrent.duration.FiniteDuration;
import scala.jdk.javaapi.DurationConverters;

/** The coordinator's HTTP API {@code /v1}; see {@code docs/reference/api.md}. */
public final class HttpApi {
  /** Marks a standby's metrics, which it gives to anybody. */
  private static final AttributeKey<Boolean> STANDBY =
      AttributeKey.create("standby", Boolean.class);

  private HttpApi() {}

  /** An HTTP request handler: {@link #serving} or {@link #standingBy}. */
  @FunctionalInterface
  public interface Answers {
    CompletionStage<HttpResponse> to(HttpRequest request);
  }

  /** Returns the handler of a serving coordinator that takes no sealed calls. */
  public static Answers serving(
      ActorSystem<?> system, ActorRef<CoordinatorCommand> coordinator, HttpSetup setup) {
    return Routes.handler(new Routes(system, coordinator, setup, Optional.empty()).all(), system);
  }

  /**
   * Returns the handler of a serving coordinator.
   *
   * @param agreement its agreement key, which opens sealed calls; the caller keeps ownership
   */
  public static Answers serving(
      ActorSystem<?> system,
      ActorRef<CoordinatorCommand> coordinator,
      HttpSetup setup,
      AgreementKey agreement) {
    return Routes.handler(
        new Routes(system, coordinator, setup, Optional.of(agreement)).all(), system);
  }

  /**
   * Returns the handler of a standby. It serves only its own metrics and format version, and
   * answers all else with the problem {@code standby}.
   *
   * @param who describes the serving coordinator
   */
  public static Answers standingBy(ActorSystem<?> system, Supplier<String> who) {
    return request ->
        CompletableFuture.completedFuture(
            ProblemResponses.early(
                request, standby(request, who), ClientIdentity.hasCertificate(request), system));
  }

  private static HttpResponse standby(HttpRequest request, Supplier<String> who) {
    List<String> path =
        request.method().equals(HttpMethods.GET) ? Routes.segments(request) : List.of();
    if (path.equals(List.of("v1", "metrics"))) {
      return Metrics.response(Metrics.standby()).addAttribute(STANDBY, true);
    }
    if (path.equals(List.of("v1", "formats")) && ClientIdentity.hasCertificate(request)) {
      return RecordRoutes.formats(Map.of(), Map.of(), /* subjects= */ false);
    }
    return Problem.standby(who.get()).response();
  }

  /**
   * Starts listening with TLS 1.3.
   *
   * @return fails if the address cannot be bound
   */
  public static CompletionStage<ServerBinding> bind(
      ActorSystem<?> system, ActorRef<CoordinatorCommand> coordinator, HttpSetup setup) {
    Answers answers = serving(system, coordinator, setup);
    return bind(system, () -> answers, setup);
  }

  /**
   * Starts listening for a coordinator that switches between serving and standby.
   *
   * @param now supplies the current handler
   */
  public static CompletionStage<ServerBinding> bind(
      ActorSystem<?> system, Supplier<Answers> now, HttpSetup setup) {
    return bind(system, now, setup, Set.of());
  }

  /**
   * Starts listening for direct callers and for those behind proxies that pass TLS through.
   *
   * @param proxies the addresses that may name their client with the PROXY protocol
   */
  public static CompletionStage<ServerBinding> bind(
      ActorSystem<?> system, Supplier<Answers> now, HttpSetup setup, Set<InetAddress> proxies) {
    HttpSetup.Limits limits = setup.limits();
    return new Listener(
            system,
            settings(system, limits),
            Optional.of(setup.tls()),
            limits.connections(),
            limits.idle(),
            new Service(now),
            new Listener.Fairness(
                ApiPort.get(system).allowance(), proxies, "countersign.coordinator.api-dispatcher"))
        .bind(setup.host(), setup.port());
  }

  private record Service(Supplier<Answers> now) implements Listener.Service {
    @Override
    public CompletionStage<HttpResponse> answer(HttpRequest request, InetAddress caller) {
      return now.get().to(request);
    }

    /** Returns true if the exchange did not show that the caller belongs to the ring. */
    @Override
    public boolean isStranger(HttpRequest request, @Nullable HttpResponse answer) {
      return !ClientIdentity.hasCertificate(request)
          && (answer == null
              || answer.status().isFailure()
              || Routes.isPublic(request)
              || answer.getAttribute(STANDBY).isPresent()
              || ReceiptRoutes.isDelivery(request)
              || (SealedRoutes.isSealed(request)
                  && answer.getAttribute(SealedRoutes.CARD).isEmpty()));
    }
  }

  private static ServerSettings settings(ActorSystem<?> system, HttpSetup.Limits limits) {
    ServerSettings defaults = ServerSettings.create(system.classicSystem());
    Duration longest = limits.waitMax().plus(limits.answer()).plusSeconds(5);
    return defaults
        .withParsingErrorHandler(BadHead.class.getName())
        .withTransparentHeadRequests(true)
        .withTimeouts(
            defaults
                .getTimeouts()
                .withIdleTimeout(scala(limits.idle()))
                .withRequestTimeout(scala(longest)))
        .withParserSettings(
            defaults
                .getParserSettings()
                .withIncludeTlsSessionInfoHeader(true)
                .withMaxContentLength(limits.bodyOctets())
                .withMaxChunkSize((int) Math.min(limits.bodyOctets(), Integer.MAX_VALUE))
                .withMaxToStrictBytes(limits.bodyOctets()));
  }

  private static FiniteDuration scala(Duration duration) {
    return DurationConverters.toScala(duration);
  }
}
