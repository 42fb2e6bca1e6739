package io.countersign.coordinator.http;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.stream.javadsl.Tcp.ServerBinding;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.http.internal.Reply;
import io.countersign.coordinator.http.internal.Request;
import io.countersign.coordinator.http.internal.WebListener;
import io.countersign.coordinator.http.internal.routes.ApiServer;
import io.countersign.protocol.engine.AgreementKey;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import scala.Function0;
import scala.concurrent.Future;
import scala.concurrent.Promise;
import scala.runtime.BoxedUnit;

/**
 * The coordinator's HTTP API {@code /v1}, in Akka HTTP's types; see {@code docs/reference/api.md}.
 * Those types only carry requests and responses here: {@code bind} listens with Jetty.
 */
public final class HttpApi {
  private HttpApi() {}

  /** An HTTP request handler: {@link #serving} or {@link #standingBy}. */
  @FunctionalInterface
  public interface Answers {
    CompletionStage<HttpResponse> to(HttpRequest request);
  }

  /** Returns the handler of a serving coordinator that takes no sealed calls. */
  public static Answers serving(
      ActorSystem<?> system, ActorRef<CoordinatorCommand> coordinator, HttpSetup setup) {
    return new Adapter(ApiServer.serving(system, coordinator, setup, Optional.empty()), system);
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
    return new Adapter(
        ApiServer.serving(system, coordinator, setup, Optional.of(agreement)), system);
  }

  /**
   * Returns the handler of a standby. It serves only its own metrics and format version, and
   * answers all else with the problem {@code standby}.
   *
   * @param who describes the serving coordinator
   */
  public static Answers standingBy(ActorSystem<?> system, Supplier<String> who) {
    return new Adapter(ApiServer.standingBy(who), system);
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
    try {
      ApiServer.Handler handler = request -> answer(now.get(), request, system);
      return CompletableFuture.completedFuture(
          binding(ApiServer.listen(system, handler, setup, proxies)));
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Converts a request only for a program's own handler. */
  private static CompletionStage<Reply> answer(
      Answers answers, Request request, ActorSystem<?> system) {
    return answers instanceof Adapter ours
        ? ours.handler().answer(request)
        : answers
            .to(AkkaMessages.toAkka(request))
            .thenApply(response -> AkkaMessages.fromAkka(response, system));
  }

  private static ServerBinding binding(WebListener listener) {
    Promise<Done> unbound = Promise.apply();
    Function0<Future<BoxedUnit>> unbind =
        () -> {
          listener.stopAccepting();
          unbound.trySuccess(Done.getInstance());
          return Future.successful(BoxedUnit.UNIT);
        };
    return new ServerBinding(
        new akka.stream.scaladsl.Tcp.ServerBinding(listener.address(), unbind, unbound.future()));
  }

  private record Adapter(ApiServer.Handler handler, ActorSystem<?> system) implements Answers {
    @Override
    public CompletionStage<HttpResponse> to(HttpRequest request) {
      Request converted = AkkaMessages.fromAkka(request, system);
      return handler
          .answer(converted)
          .whenComplete((reply, failure) -> converted.body().source().close())
          .thenApply(AkkaMessages::toAkka);
    }
  }
}
