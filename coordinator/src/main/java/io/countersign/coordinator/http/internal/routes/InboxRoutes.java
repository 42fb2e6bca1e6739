package io.countersign.coordinator.http.internal.routes;

import static io.countersign.coordinator.http.internal.routes.Route.concat;
import static io.countersign.coordinator.http.internal.routes.Route.onGet;
import static io.countersign.coordinator.http.internal.routes.Route.onPost;
import static io.countersign.coordinator.http.internal.routes.Route.path;
import static io.countersign.coordinator.http.internal.routes.Route.pathEnd;
import static io.countersign.coordinator.http.internal.routes.Route.pathPrefix;

import akka.actor.typed.ActorRef;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.InboxView;
import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.http.HttpSetup;
import io.countersign.coordinator.internal.event.ResolvedRequest;
import io.countersign.coordinator.internal.history.HistoryPager.Sight;
import io.countersign.protocol.evidence.Approval;
import io.countersign.protocol.evidence.Dissent;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.change.Renewal;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.web.internal.Reply;
import io.countersign.web.internal.Request;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Serves {@code /v1/inbox}, where approvers read and decide requests. Each call is signed by the
 * approver's card. Requests that their device could not sign stay hidden. With {@code ?for=NAME}, a
 * delegate or holder calls in the place of a person or role.
 */
final class InboxRoutes {
  private final HttpSetup setup;
  private final Asker asker;
  private final BodyReader bodies;
  private final AgentCalls calls;
  private final CaRoutes authority;
  private final DelegationRoutes delegations;
  private final InboxWatch watch;
  private final OwnRequestRoutes own;
  private final HistoryRoutes history;

  /**
   * An authenticated caller.
   *
   * @param agent the caller, or the person or role for whom they act
   * @param keys the keys for which they may do so
   */
  private record Caller(String card, String agent, Predicate<String> keys) {
    boolean inPerson() {
      return card.equals(agent);
    }
  }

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
      HttpSetup setup,
      Asker asker,
      BodyReader bodies,
      AgentCalls calls,
      CaRoutes authority,
      DelegationRoutes delegations,
      RequestRoutes requests,
      HistoryRoutes history) {
    this.history = history;
    this.own = new OwnRequestRoutes(setup, bodies, calls, requests);
    this.delegations = delegations;
    this.authority = authority;
    this.setup = setup;
    this.asker = asker;
    this.bodies = bodies;
    this.calls = calls;
    this.watch = new InboxWatch(asker);
  }

  Reply challenge() {
    return Routes.ok(new ChallengeView(setup.coordinator(), calls.challenge()));
  }

  /**
   * @param card the authenticated approver, if their card is the call's only credential
   */
  Route routes(Request request, Optional<String> card) {
    return concat(
        pathEnd(() -> read(request, caller -> list(request, caller))),
        pathPrefix(
            "ID",
            id ->
                switch (id) {
                  case "rehearsal" ->
                      pathEnd(
                          () -> new RehearsalRoutes(asker, bodies, calls).ofCard(request, card));
                  case "own" ->
                      pathPrefix("NAME", requester -> own.routes(request, card, requester));
                  case DeviceLogRoute.PATH ->
                      pathEnd(() ->
                          read(
                              request,
                              caller ->
                                  new DeviceLogRoute(setup.ring(), asker)
                                      .read(request, caller.card(), sightOf(caller))));

                  case "history" -> ofHistory(request);
                  case "pauses" -> new PauseRoutes(asker, bodies, calls).ofCard(request, card);
                  case "delegations" -> delegations.ofCard(request, card);
                  default -> oneRequest(request, card, id);
                }));
  }

  private Route ofHistory(Request request) {
    return concat(
        pathEnd(
            () -> read(request, caller -> history.list(request, caller.card(), sightOf(caller)))),
        path(
            "ID/evidence",
            id ->
                read(
                    request,
                    caller -> history.evidenceForCard(id, caller.card(), sightOf(caller)))));
  }

  private Route oneRequest(Request request, Optional<String> card, String id) {
    return concat(
        pathEnd(() -> read(request, caller -> show(id, caller, Routes.waitOf(request, setup)))),
        path("content", () -> read(request, caller -> content(id, caller))),
        path("crl", () -> read(request, caller -> newestCrl(id, caller))),
        path("revoked", () -> read(request, caller -> revoked(id, caller))),
        path("release", () -> read(request, caller -> release(id, caller))),
        path("approval", () -> onPost(() -> readDecision(request, card, id, Approval.TYPE))),
        path("dissent", () -> onPost(() -> readDecision(request, card, id, Dissent.TYPE))));
  }

  private Route read(Request request, Function<Caller, CompletionStage<Reply>> answer) {
    return onGet(() -> caller(request, Optional.empty()).thenCompose(answer));
  }

  /** Authenticates a call. Malformed parameters are rejected before its nonce is spent. */
  private CompletionStage<Caller> caller(Request request, Optional<String> evidence) {
    var _ = Routes.waitOf(request, setup);
    Optional<String> principal = request.query().get("for");
    if (!principal.map(Name::isValid).orElse(true)) {
      throw Problem.badRequest("for must be the name of a person or role");
    }
    String card = calls.caller(request, evidence);
    return caller(card, principal.orElse(card));
  }

  private CompletionStage<Caller> caller(String card, String agent) {
    if (agent.equals(card)) {
      return CompletableFuture.completedFuture(new Caller(card, card, key -> true));
    }
    return delegations
        .authority(card, agent)
        .thenApply(given ->
            new Caller(card, agent, key -> given.principals(key, setup.ring()).contains(agent)));
  }

  private CompletionStage<Reply> list(Request request, Caller caller) {
    Optional<String> since = request.query().get("since");
    if (since.isEmpty()) {
      return visible(caller).thenApply(all -> Routes.ok(new RequestRoutes.RequestsBody(all)));
    }
    Duration waitFor = Routes.waitOf(request, setup);
    return watch.await(
        caller.card(),
        since.get(),
        waitFor,
        () -> again(request, caller).thenCompose(this::visible));
  }

  /** Judges a caller who has waited: their card or delegation may have been revoked meanwhile. */
  private CompletionStage<Caller> again(Request request, Caller caller) {
    calls.requireStillValid(request);
    return caller(caller.card(), caller.agent());
  }

  private CompletionStage<List<RequestView>> visible(Caller caller) {
    return asker
        .ask((ActorRef<CoordinatorCommand.RequestList> replyTo) ->
            new CoordinatorCommand.ListForAgent(caller.agent(), replyTo))
        .thenApply(list -> list.requests().stream().filter(view -> maySee(caller, view)).toList());
  }

  /** Returns the requests of the keys for which the caller may approve now. */
  private Sight sightOf(Caller caller) {
    if (isExpired(caller.card())) {
      throw Problem.refused(expired(caller), Optional.empty());
    }
    Ring ring = setup.ring().snapshot();
    return Sight.ofKeys(
        ring.registrations(caller.agent()).stream()
            .flatMap(registration -> registration.keys().stream())
            .distinct()
            .filter(caller.keys())
            .toList(),
        (key, requester) -> ResolvedRequest.concerns(caller.agent(), key, requester, ring));
  }

  private CompletionStage<Reply> show(String id, Caller caller, Duration waitFor) {
    return found(id, caller, waitFor).thenCompose(found -> shown(found, caller));
  }

  private CompletionStage<Reply> content(String id, Caller caller) {
    return found(id, caller, Duration.ZERO).thenApply(InboxRoutes::document);
  }

  /** Returns the newest CRL of a request's key, with which an approver compares the next one. */
  private CompletionStage<Reply> newestCrl(String id, Caller caller) {
    return found(id, caller, Duration.ZERO)
        .thenCompose(found -> authority.crl(setup.ring().key(found.view().key()).orElseThrow()));
  }

  private CompletionStage<Reply> revoked(String id, Caller caller) {
    return found(id, caller, Duration.ZERO)
        .thenCompose(found ->
            authority.revoked(
                setup.ring().key(found.view().key()).orElseThrow(),
                found.content().orElse(Octets.EMPTY)));
  }

  private CompletionStage<Reply> release(String id, Caller caller) {
    return visible(caller)
        .thenCompose(inbox -> new ReleaseLookup(asker).find(id, inbox))
        .thenApply(Routes::ok);
  }

  private CompletionStage<Reply> readDecision(
      Request request, Optional<String> card, String id, String type) {
    var _ = Routes.waitOf(request, setup);
    return bodies
        .read(request, card, EvidenceBody.class)
        .thenCompose(body ->
            caller(request, Optional.of(body.evidence()))
                .thenCompose(caller -> decide(caller, id, type, body.evidence())));
  }

  private CompletionStage<Reply> decide(Caller caller, String id, String type, String evidence) {
    return ask(
            id,
            caller,
            Duration.ZERO,
            (full, to) -> new CoordinatorCommand.Decide(full, caller.agent(), type, evidence, to))
        .thenCompose(found -> shown(found, caller));
  }

  private CompletionStage<CoordinatorCommand.Found> found(
      String id, Caller caller, Duration waitFor) {
    return ask(
        id,
        caller,
        waitFor,
        (full, to) -> new CoordinatorCommand.ShowToAgent(full, caller.agent(), waitFor, to));
  }

  private CompletionStage<CoordinatorCommand.Found> ask(
      String id,
      Caller caller,
      Duration waitFor,
      BiFunction<Octets, ActorRef<CoordinatorCommand.Reply>, CoordinatorCommand> message) {
    return RequestIds.resolve(
            asker,
            caller.card(),
            id,
            view -> maySee(caller, view),
            (full, to) ->
                new CoordinatorCommand.ShowToAgent(full, caller.agent(), Duration.ZERO, to),
            prefix -> CompletableFuture.completedFuture(List.of()))
        .thenCompose(full -> requireAllowed(caller, full))
        .thenCompose(full -> ask(full, waitFor, replyTo -> message.apply(full, replyTo)));
  }

  /** Returns false outside a delegation, or if the card has expired and does not count for it. */
  private boolean maySee(Caller caller, RequestView view) {
    return isDelegated(caller, view)
        && (Renewal.isShownToExpired(view.key(), view.name()) || !isExpired(caller.card()));
  }

  /** Returns false unless the principal may approve for the key in person, and has delegated it. */
  private boolean isDelegated(Caller caller, RequestView view) {
    return caller.inPerson()
        || (caller.keys().test(view.key())
            && ResolvedRequest.concerns(
                caller.agent(), view.key(), view.requester(), setup.ring()));
  }

  private boolean isExpired(String agent) {
    return setup.clock().instant().getEpochSecond()
        > setup.ring().agent(agent).orElseThrow().notAfter();
  }

  /** Applies {@link #maySee} before the call runs, so that a refused decision changes nothing. */
  private CompletionStage<Octets> requireAllowed(Caller caller, Octets id) {
    if (caller.inPerson() && !isExpired(caller.card())) {
      return CompletableFuture.completedFuture(id);
    }
    return ask(
            id,
            Duration.ZERO,
            to -> new CoordinatorCommand.ShowToAgent(id, caller.agent(), Duration.ZERO, to))
        .thenApply(found -> {
          if (!maySee(caller, found.view())) {
            throw Problem.refused(objection(caller, found.view()), Optional.of(id));
          }
          return id;
        });
  }

  private static EvidenceException expired(Caller caller) {
    return new EvidenceException(
        "call:expired",
        "the card of %s has expired and counts only for a renewal: run 'countersign ring renew --all'"
            .formatted(caller.card()));
  }

  private EvidenceException objection(Caller caller, RequestView view) {
    return isDelegated(caller, view)
        ? expired(caller)
        : new EvidenceException(
            "delegation:none",
            "%s may not act for %s with the key of this request"
                .formatted(caller.card(), caller.agent()));
  }

  private CompletionStage<CoordinatorCommand.Found> ask(
      Octets known,
      Duration waitFor,
      Function<ActorRef<CoordinatorCommand.Reply>, CoordinatorCommand> message) {
    return asker
        .ask(message, waitFor)
        .thenCompose(reply ->
            reply instanceof CoordinatorCommand.NotTaken no
                ? CompletableFuture.failedFuture(Problem.refused(no.why(), Optional.of(known)))
                : CompletableFuture.completedFuture(RequestLookup.found(reply)));
  }

  private CompletionStage<Reply> shown(CoordinatorCommand.Found found, Caller caller) {
    InboxView view =
        new InboxView(found.view(), found.request().jws().text(), found.content().isPresent());
    if (!Feature.POLICY.in(setup.ring().formatVersion())) {
      return CompletableFuture.completedFuture(Routes.ok(view));
    }
    return asker
        .ask((ActorRef<CoordinatorCommand.Reply> to) ->
            new CoordinatorCommand.ShowChains(
                found.request().id(), caller.agent(), caller.inPerson(), to))
        .thenApply(reply ->
            reply instanceof CoordinatorCommand.Chains chains
                ? chains
                : new CoordinatorCommand.Chains(Map.of(), Map.of()))
        .thenApply(chains ->
            Routes.ok(
                new ChainedView(
                    view.view(),
                    view.request(),
                    view.content(),
                    chains.byDevice(),
                    chains.offers())));
  }

  private static Reply document(CoordinatorCommand.Found found) {
    Octets content =
        found
            .content()
            .orElseThrow(() ->
                Problem.notFound(
                    "the coordinator does not have the document: it was too long to be"
                        + " enclosed, or the request has ended"));
    return Reply.ok(Reply.BYTES, content.toByteArray());
  }
}
