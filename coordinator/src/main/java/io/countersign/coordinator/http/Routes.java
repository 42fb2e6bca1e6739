package io.countersign.coordinator.http;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akka.http.javadsl.model.ContentType;
import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.MediaTypes;
import akka.http.javadsl.model.StatusCodes;
import akka.http.javadsl.model.headers.Connection;
import akka.http.scaladsl.model.EntityStreamException;
import akka.http.scaladsl.model.EntityStreamSizeException;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.CountsView;
import io.countersign.coordinator.StatusView;
import io.countersign.protocol.evidence.Hex;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The operations of {@code /v1}. Whatever goes wrong becomes a {@link Problem}. */
final class Routes {
  private static final Logger LOG = LoggerFactory.getLogger(Routes.class);
  private static final ContentType PEM =
      ContentTypes.create(MediaTypes.applicationBinary("x-pem-file", true));

  /** A refused body is read up to here, so that the client gets to read the answer. */
  private static final long DRAINED_MAX = 16L * 1024 * 1024;

  /** Akka HTTP has no exception type for a chunk over the limit, only this text. */
  private static final String CHUNK_TOO_LARGE = "HTTP chunk size exceeds";

  private static final Pattern SECONDS = Pattern.compile("[0-9]{1,4}");

  private final ActorSystem<?> system;
  private final ActorRef<CoordinatorCommand> coordinator;
  private final HttpSetup setup;
  private final Ring ring;
  private final Asker asker;
  private final Bodies bodies;
  private final Answers answers;
  private final RecordRoutes records;
  private final RequestRoutes requests;
  private final InboxRoutes inbox;
  private final TokenRoutes tokens;
  private final ApiDescription description = new ApiDescription();

  Routes(ActorSystem<?> system, ActorRef<CoordinatorCommand> coordinator, HttpSetup setup) {
    this.system = system;
    this.coordinator = coordinator;
    this.setup = setup;
    this.ring = setup.ring();
    this.asker = new Asker(coordinator, setup.limits().answer(), system);
    this.bodies = new Bodies(system, setup);
    this.answers = new Answers(system);
    Executor disk = system.dispatchers().lookup(DispatcherSelector.blocking());
    this.records = new RecordRoutes(setup, asker, bodies, disk);
    EvidenceRoutes evidence = new EvidenceRoutes(setup.records(), disk);
    this.requests = new RequestRoutes(setup, asker, bodies, evidence);
    this.inbox = new InboxRoutes(setup, asker, bodies, new AgentCalls(setup, System::nanoTime));
    this.tokens = new TokenRoutes(setup, asker, bodies);
  }

  CompletionStage<HttpResponse> handle(HttpRequest request) {
    CompletionStage<HttpResponse> answer;
    try {
      Optional<String> token = TokenRoutes.shown(request);
      answer =
          token.isPresent()
              ? tokens.requester(request, token.get()).thenCompose(who -> bounded(request, who))
              : bounded(request, Client.requester(request, ring));
    } catch (Problem problem) {
      answer = CompletableFuture.failedFuture(problem);
    }
    return answer.exceptionally(
        failure -> {
          Problem problem = problemOf(failure);
          problem.refusal(Client.name(request, ring)).ifPresent(coordinator::tell);
          return early(request, problem.response(), !problem.isUnauthenticated(), system);
        });
  }

  /**
   * A response that is sent without reading the body. The body is discarded, so that a client that
   * is still sending gets to read the response. Akka HTTP buffers each chunk whole, so the chunks
   * of a stranger are left unread and the connection is closed.
   *
   * @param known whether the caller has shown credentials of the ring
   */
  static HttpResponse early(
      HttpRequest request, HttpResponse response, boolean known, ActorSystem<?> system) {
    if (!known && request.entity().isChunked()) {
      return response.addHeader(Connection.create("close"));
    }
    request.entity().withSizeLimit(DRAINED_MAX).discardBytes(system);
    return response;
  }

  static List<String> segments(HttpRequest request) {
    List<String> path = new ArrayList<>();
    request.getUri().pathSegments().forEach(path::add);
    return path;
  }

  private CompletionStage<HttpResponse> bounded(HttpRequest request, String requester) {
    return route(request, requester).thenApply(answer -> answers.bounded(answer, requester));
  }

  private CompletionStage<HttpResponse> route(HttpRequest request, String requester) {
    List<String> path = segments(request);
    requireDescribed(request, path);
    String what = path.get(1);
    if (what.equals("requests")) {
      return requests.handle(request, path, requester, waitOf(request));
    }
    if (path.size() == 2 && what.equals("records") && request.method().equals(HttpMethods.POST)) {
      return records.take(request);
    }
    if (what.equals("tokens")) {
      return tokens.handle(request, path, requester);
    }
    if (what.equals("inbox")) {
      return inbox.handle(request, path, waitOf(request));
    }
    if (path.size() == 2 && what.equals("challenge")) {
      return done(inbox.challenge());
    }
    if (path.size() == 3 && what.equals("records")) {
      return records.show(path.get(2));
    }
    if (path.size() == 2 && what.equals("formats")) {
      return asker.ask(CoordinatorCommand.GetFormatVersions::new).thenApply(RecordRoutes::formats);
    }
    if (path.size() == 2 && what.equals("status")) {
      return ask(requester).thenApply(view -> ok(view));
    }
    if (path.size() == 2 && what.equals("metrics")) {
      return metrics(requester);
    }
    if (path.size() == 2 && what.equals("health")) {
      return ask(requester).thenApply(view -> HealthView.of(view).response());
    }
    if (path.size() == 2 && what.equals("certificates")) {
      return done(ok(CertificateView.of(ring)));
    }
    if (path.size() == 2 && what.equals("openapi.json")) {
      return done(description.response());
    }
    if (path.size() >= 3 && what.equals("keys")) {
      return done(key(request, path));
    }
    throw noSuchPath(request);
  }

  private CompletionStage<StatusView> ask(String requester) {
    return asker.ask(
        (ActorRef<StatusView> replyTo) -> new CoordinatorCommand.GetStatus(requester, replyTo));
  }

  private CompletionStage<HttpResponse> metrics(String requester) {
    return ask(requester)
        .thenCombine(
            asker.ask((ActorRef<CountsView> replyTo) -> new CoordinatorCommand.GetTally(replyTo)),
            Metrics::text)
        .thenApply(Metrics::response);
  }

  static String requireId(String id) {
    if (!Hex.spells(id, 32)) {
      throw Problem.notFound("a request's id has 64 lower-case hex digits");
    }
    return id;
  }

  private HttpResponse key(HttpRequest request, List<String> path) {
    Ring.KeySet key =
        ring.key(path.get(2))
            .orElseThrow(
                () -> Problem.notFound("no key named '" + Name.printable(path.get(2)) + "'"));
    if (path.size() == 3) {
      return ok(KeyView.of(key));
    }
    if (path.get(3).equals("public.pem")) {
      return HttpResponse.create()
          .withEntity(
              HttpEntities.create(PEM, KeyView.pem(key).getBytes(StandardCharsets.US_ASCII)));
    }
    throw noSuchPath(request);
  }

  private Duration waitOf(HttpRequest request) {
    String text = request.getUri().query().get("wait").orElse("0");
    long max = setup.limits().waitMax().toSeconds();
    if (!SECONDS.matcher(text).matches() || Long.parseLong(text) > max) {
      throw Problem.badRequest(
          "wait must be 0 to " + max + " seconds, got '" + Name.printable(text) + "'");
    }
    return Duration.ofSeconds(Long.parseLong(text));
  }

  private void requireDescribed(HttpRequest request, List<String> path) {
    List<String> allowed = description.methods(path);
    if (allowed.isEmpty()) {
      throw noSuchPath(request);
    }
    String method = request.method().value();
    if (!allowed.contains(method)) {
      throw Problem.methodNotAllowed(
          method + " is not for " + Name.printable(request.getUri().path()), allowed);
    }
  }

  static Problem noSuchPath(HttpRequest request) {
    return Problem.notFound("no such path: " + Name.printable(request.getUri().path()));
  }

  static HttpResponse ok(Object value) {
    return json(StatusCodes.OK.intValue(), value);
  }

  static HttpResponse json(int status, Object value) {
    return HttpResponse.create()
        .withStatus(status)
        .withEntity(HttpEntities.create(ContentTypes.APPLICATION_JSON, Json.write(value)));
  }

  private static CompletionStage<HttpResponse> done(HttpResponse response) {
    return CompletableFuture.completedFuture(response);
  }

  private Problem problemOf(Throwable failure) {
    Throwable cause =
        failure instanceof CompletionException && failure.getCause() != null
            ? failure.getCause()
            : failure;
    if (cause instanceof Problem problem) {
      return problem;
    }
    if (cause instanceof EntityStreamSizeException) {
      return bodies.tooLarge();
    }
    if (cause instanceof EntityStreamException e) {
      String why = e.info().summary();
      return why.startsWith(CHUNK_TOO_LARGE)
          ? bodies.tooLarge()
          : Problem.badRequest("the body cannot be read: " + Name.printable(why));
    }
    if (cause instanceof TimeoutException) {
      return bodies.tooSlow();
    }
    LOG.error("a request could not be answered", cause);
    return Problem.internal();
  }
}
