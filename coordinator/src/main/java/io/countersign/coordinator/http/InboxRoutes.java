package io.countersign.coordinator.http;

import static akka.http.javadsl.server.Directives.concat;
import static akka.http.javadsl.server.Directives.path;
import static akka.http.javadsl.server.Directives.pathEnd;
import static akka.http.javadsl.server.Directives.pathPrefix;
import static akka.http.javadsl.server.PathMatchers.segment;
import static io.countersign.coordinator.http.Routes.onGet;
import static io.countersign.coordinator.http.Routes.onPost;

import akka.actor.typed.ActorRef;
import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.server.Route;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.InboxView;
import io.countersign.coordinator.RequestView;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Approval;
import io.countersign.protocol.evidence.Dissent;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.internal.Renewal;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Serves {@code /v1/inbox}, where approvers read and decide requests. Each call is signed by the
 * approver's card. Requests that their device could not sign stay hidden.
 */
final class InboxRoutes {
  private final HttpSetup setup;
  private final Asker asker;
  private final BodyReader bodies;
  private final AgentCalls calls;
  private final CaRoutes authority;

  /**
   * An {@link InboxView} with the approvals and unlock offers at the caller's devices, in a ring of
   * version 3.
   */
  record ChainedView(
      RequestView view,
      String request,
      boolean content,
      Map<String, List<String>> chains,
      Map<String, String> offers) {}

  /** The body of a decision: the compact JWS that the agent's card signed, separated by spaces. */
  record EvidenceBody(String evidence) {}

  /** The answer of {@code GET /v1/challenge}. */
  record ChallengeView(String coordinator, String challenge) {}

  InboxRoutes(
      HttpSetup setup, Asker asker, BodyReader bodies, AgentCalls calls, CaRoutes authority) {
    this.authority = authority;
    this.setup = setup;
    this.asker = asker;
    this.bodies = bodies;
    this.calls = calls;
  }

  HttpResponse challenge() {
    return Routes.ok(new ChallengeView(setup.coordinator(), calls.challenge()));
  }

  /**
   * @param card the authenticated approver, if their card is the call's only credential
   */
  Route routes(HttpRequest request, Optional<String> card) {
    return concat(
        pathEnd(() -> onGet(() -> list(reader(request)))),
        pathPrefix(
            segment(),
            id ->
                id.equals("rehearsal")
                    ? pathEnd(() -> new RehearsalRoutes(asker, bodies, calls).ofCard(request, card))
                    : oneRequest(request, card, id)));
  }

  private Route oneRequest(HttpRequest request, Optional<String> card, String id) {
    return concat(
        pathEnd(() -> onGet(() -> show(id, reader(request), Routes.waitOf(request, setup)))),
        path("content", () -> onGet(() -> content(id, reader(request)))),
        path("crl", () -> onGet(() -> newestCrl(id, reader(request)))),
        path("approval", () -> onPost(() -> readDecision(request, card, id, Approval.TYPE))),
        path("dissent", () -> onPost(() -> readDecision(request, card, id, Dissent.TYPE))));
  }

  /** Authenticates a GET. A malformed {@code wait} is rejected before the call's nonce is spent. */
  private String reader(HttpRequest request) {
    Duration unused = Routes.waitOf(request, setup);
    return calls.caller(request, Optional.empty());
  }

  private CompletionStage<HttpResponse> list(String agent) {
    return asker
        .ask(
            (ActorRef<CoordinatorCommand.RequestList> replyTo) ->
                new CoordinatorCommand.ListForAgent(agent, replyTo))
        .thenApply(list -> list.requests().stream().filter(view -> maySee(agent, view)).toList())
        .thenApply(visible -> Routes.ok(new RequestRoutes.RequestsBody(visible)));
  }

  private CompletionStage<HttpResponse> show(String id, String agent, Duration waitFor) {
    return found(id, agent, waitFor).thenCompose(found -> shown(found, agent));
  }

  private CompletionStage<HttpResponse> content(String id, String agent) {
    return found(id, agent, Duration.ZERO).thenApply(InboxRoutes::document);
  }

  /** Returns the newest CRL of a request's key, with which an approver compares the next one. */
  private CompletionStage<HttpResponse> newestCrl(String id, String agent) {
    return found(id, agent, Duration.ZERO)
        .thenCompose(found -> authority.crl(setup.ring().key(found.view().key()).orElseThrow()));
  }

  private CompletionStage<HttpResponse> readDecision(
      HttpRequest request, Optional<String> card, String id, String type) {
    Duration unused = Routes.waitOf(request, setup);
    return bodies
        .read(request, card, EvidenceBody.class)
        .thenCompose(body -> decide(request, id, type, body.evidence()));
  }

  private CompletionStage<HttpResponse> decide(
      HttpRequest request, String id, String type, String evidence) {
    String agent = calls.caller(request, Optional.of(evidence));
    return ask(
            id,
            agent,
            Duration.ZERO,
            (full, replyTo) -> new CoordinatorCommand.Decide(full, agent, type, evidence, replyTo))
        .thenCompose(found -> shown(found, agent));
  }

  private CompletionStage<CoordinatorCommand.Found> found(
      String id, String agent, Duration waitFor) {
    return ask(
        id,
        agent,
        waitFor,
        (full, replyTo) -> new CoordinatorCommand.ShowToAgent(full, agent, waitFor, replyTo));
  }

  private CompletionStage<CoordinatorCommand.Found> ask(
      String id,
      String agent,
      Duration waitFor,
      BiFunction<Octets, ActorRef<CoordinatorCommand.Reply>, CoordinatorCommand> message) {
    return RequestIds.resolve(
            asker,
            id,
            view -> maySee(agent, view),
            (full, to) -> new CoordinatorCommand.ShowToAgent(full, agent, Duration.ZERO, to))
        .thenCompose(full -> requireValidCard(agent, full))
        .thenCompose(full -> ask(full, waitFor, replyTo -> message.apply(full, replyTo)));
  }

  /** Returns false if the card has expired and the request is not a renewal. */
  private boolean maySee(String agent, RequestView view) {
    return Renewal.isDeclared(view.key(), view.name()) || !isExpired(agent);
  }

  private boolean isExpired(String agent) {
    return setup.clock().instant().getEpochSecond()
        > setup.ring().agent(agent).orElseThrow().notAfter();
  }

  /** Rejects an expired card before the call runs, so that a refused decision changes nothing. */
  private CompletionStage<Octets> requireValidCard(String agent, Octets id) {
    if (!isExpired(agent)) {
      return CompletableFuture.completedFuture(id);
    }
    return ask(
            id,
            Duration.ZERO,
            to -> new CoordinatorCommand.ShowToAgent(id, agent, Duration.ZERO, to))
        .thenApply(
            found -> {
              if (!maySee(agent, found.view())) {
                String why =
                    "the card of %s has expired and counts only for a renewal: run 'countersign admin renew --all'"
                        .formatted(agent);
                throw Problem.refused(new EvidenceException("call:expired", why), Optional.of(id));
              }
              return id;
            });
  }

  private CompletionStage<CoordinatorCommand.Found> ask(
      Octets known,
      Duration waitFor,
      Function<ActorRef<CoordinatorCommand.Reply>, CoordinatorCommand> message) {
    return asker
        .ask(message, waitFor)
        .thenCompose(
            reply ->
                reply instanceof CoordinatorCommand.NotTaken no
                    ? CompletableFuture.failedFuture(Problem.refused(no.why(), Optional.of(known)))
                    : CompletableFuture.completedFuture(RequestRoutes.found(reply)));
  }

  private CompletionStage<HttpResponse> shown(CoordinatorCommand.Found found, String agent) {
    InboxView view =
        new InboxView(found.view(), found.request().jws().text(), found.content().isPresent());
    if (setup.ring().formatVersion() < AccessPolicy.RECORD_VERSION) {
      return CompletableFuture.completedFuture(Routes.ok(view));
    }
    return asker
        .ask(
            (ActorRef<CoordinatorCommand.Reply> to) ->
                new CoordinatorCommand.ShowChains(found.request().id(), agent, to))
        .thenApply(
            reply ->
                reply instanceof CoordinatorCommand.Chains chains
                    ? chains
                    : new CoordinatorCommand.Chains(Map.of(), Map.of()))
        .thenApply(
            chains ->
                Routes.ok(
                    new ChainedView(
                        view.view(),
                        view.request(),
                        view.content(),
                        chains.byDevice(),
                        chains.offers())));
  }

  private static HttpResponse document(CoordinatorCommand.Found found) {
    Octets content =
        found
            .content()
            .orElseThrow(
                () ->
                    Problem.notFound(
                        "the coordinator does not have the document: it was too long to be"
                            + " enclosed, or the request has ended"));
    return HttpResponse.create()
        .withEntity(
            HttpEntities.create(ContentTypes.APPLICATION_OCTET_STREAM, content.toByteArray()));
  }
}
