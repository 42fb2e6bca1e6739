package io.countersign.coordinator.http.internal.routes;

import static io.countersign.coordinator.http.internal.routes.Route.concat;
import static io.countersign.coordinator.http.internal.routes.Route.onGet;
import static io.countersign.coordinator.http.internal.routes.Route.onGetNow;
import static io.countersign.coordinator.http.internal.routes.Route.onPost;
import static io.countersign.coordinator.http.internal.routes.Route.path;
import static io.countersign.coordinator.http.internal.routes.Route.pathEnd;
import static io.countersign.coordinator.http.internal.routes.Route.pathPrefix;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.StatusView;
import io.countersign.coordinator.http.HttpSetup;
import io.countersign.coordinator.internal.ca.CaService;
import io.countersign.coordinator.internal.history.RequestHistory;
import io.countersign.coordinator.internal.status.PolicyDetails;
import io.countersign.coordinator.internal.survival.CardUses;
import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Hex;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.oidc.JobCall;
import io.countersign.protocol.internal.sealed.SealedRecipient;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.web.internal.Reply;
import io.countersign.web.internal.Request;
import io.countersign.web.internal.ResponseBudget;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * The route tree of {@code /v1}. A call is checked in this order: credentials, path, method,
 * parameters, body. Every failure is answered with a {@link Problem}.
 */
final class Routes {
  private static final String PEM = "application/x-pem-file";

  /** Paths that a card may call by itself, by the segment after {@code v1}. */
  private static final Set<String> FOR_CARDS = Set.of("inbox", "records", "attachments");

  private static final Set<List<String>> PUBLIC =
      Set.of(
          List.of("v1", "challenge"),
          List.of("v1", "revoked-services"),
          List.of("v1", "oidc-keys"));

  /** A header that comes back with a challenge, so that doctor can try large packets both ways. */
  private static final String ECHO = "Countersign-Echo";

  private static final Pattern SECONDS = Pattern.compile("[0-9]{1,4}");

  private final Ring ring;
  private final Asker asker;
  private final ProblemResponses problems;
  private final ResponseBudget answers;
  private final RecordRoutes records;
  private final RequestRoutes requests;
  private final InboxRoutes inbox;
  private final RehearsalRoutes rehearsal;
  private final LogHeadRoute logHead;
  private final DelegationRoutes delegations;
  private final TokenRoutes tokens;
  private final CaRoutes authority;
  private final AttachmentRoutes attachments;
  private final OpenPgpRoutes openPgp;
  private final BodyReader bodies;
  private final ReceiptRoutes receipts;
  private final OverviewRoutes overview;
  private final FactFinder facts;
  private final MetricsRoute metrics;
  private final Optional<SealedRoutes> sealed;
  private final JobRoutes jobs;
  private final AgentCalls calls;
  private final Reply description = readDescription();

  Routes(
      ActorSystem<?> system,
      ActorRef<CoordinatorCommand> coordinator,
      HttpSetup setup,
      Optional<AgreementKey> agreement) {
    this.ring = setup.ring();
    this.asker = new Asker(coordinator, setup.limits().answer(), system);
    this.bodies = new BodyReader(system, setup);
    this.problems = new ProblemResponses(coordinator, bodies);
    this.answers = new ResponseBudget(Problem::tooManyResponses);
    Executor disk = system.dispatchers().lookup(DispatcherSelector.blocking());
    this.records = new RecordRoutes(setup, asker, bodies, disk);
    EvidenceRoutes evidence = new EvidenceRoutes(setup.records(), disk);
    HistoryRoutes history = new HistoryRoutes(setup, asker, RequestHistory.get(system), disk);
    this.requests = new RequestRoutes(setup, asker, bodies, evidence, history, records);
    this.calls = new AgentCalls(setup, System::nanoTime, CardUses.get(system));
    calls.callers().keepIn(new LastUses(CaService.get(system), ring, setup.clock()));
    this.authority = new CaRoutes(CaService.get(system), ring, bodies);
    this.jobs = new JobRoutes(setup, asker, bodies, requests, records, authority);
    this.attachments = new AttachmentRoutes(CaService.get(system), setup, bodies);
    this.openPgp = new OpenPgpRoutes(system, ring);
    this.receipts = new ReceiptRoutes(CaService.get(system), ring);
    this.delegations = new DelegationRoutes(setup, asker, bodies, calls);
    this.inbox =
        new InboxRoutes(setup, asker, bodies, calls, authority, delegations, requests, history);
    this.logHead = new LogHeadRoute(ring, asker, bodies, calls.callers());
    this.rehearsal = new RehearsalRoutes(asker, bodies, calls);
    this.tokens = new TokenRoutes(setup, asker, bodies);
    this.facts = new FactFinder(setup, asker, tokens, calls.callers());
    this.overview = new OverviewRoutes(setup, asker, facts, delegations, authority, history);
    this.metrics = new MetricsRoute(ring, asker, facts, CaService.get(system), delegations);
    this.sealed =
        agreement
            .map(key ->
                new SealedRecipient(ring.genesis().hex(), setup.coordinator(), key, setup.clock()))
            .map(opener -> new SealedRoutes(system, setup, opener, this::unsealed, answers));
  }

  CompletionStage<Reply> answer(Request request) {
    return problems.around(() -> ClientIdentity.name(request, ring), () -> byCredentials(request));
  }

  /**
   * Answers the call inside a sealed call, which must be that of a card by itself.
   *
   * @param onCard is told the approver's name before a route's answer is returned
   */
  private CompletionStage<Reply> unsealed(Request request, Consumer<String> onCard) {
    return problems.around(
        () -> ClientIdentity.name(request, ring),
        () -> {
          if (!isByCardAlone(request)) {
            throw Problem.badRequest(
                "a sealed call must be GET /v1/challenge, or a call of /v1/inbox, /v1/records or"
                    + " /v1/attachments that an approver's card signed");
          }
          return byCard(
              request,
              (response, card) -> {
                onCard.accept(card);
                return response;
              });
        });
  }

  private Reply challenge(Request request) {
    Reply challenge = inbox.challenge();
    return request.header(ECHO).map(echo -> challenge.with(ECHO, echo)).orElse(challenge);
  }

  private CompletionStage<Reply> byCredentials(Request request) {
    if (JobRoutes.isByJob(request)) {
      JobCall.Caller job = jobs.caller(request);
      Request counted = BodyReader.ofRequester(request, job.requester());
      return problems.around(
          job::requester,
          () -> authenticated(request, job.requester(), () -> jobs.routes(counted, job)));
    }
    Optional<String> proposer = request.header(AgentCalls.PASS).map(calls::proposer);
    if (proposer.isPresent()) {
      String name = proposer.get();
      return problems.around(
          () -> name,
          () -> authenticated(request, name, () -> v1(BodyReader.ofCard(request, name), name)));
    }
    boolean token = TokenRoutes.bearerToken(request).isPresent();
    if (!token
        && sealed.isPresent()
        && PolicyDetails.exist(ring)
        && SealedRoutes.isSealed(request)) {
      return sealed.get().answer(request);
    }
    if (!token && ReceiptRoutes.isDelivery(request)) {
      return receipts.take(request);
    }
    if (!token && OverviewRoutes.isOverview(request)) {
      return authenticated(
          request,
          ClientIdentity.console(request, ring),
          () -> pathPrefix("overview", () -> overview.routes(request)));
    }
    if (isByCardAlone(request)) {
      return byCard(request, answers::bounded);
    }
    return requester(request)
        .thenCompose(name ->
            authenticated(request, name, () -> v1(BodyReader.ofRequester(request, name), name)));
  }

  /** Returns true for an approver's call without a certificate or token, if the ring allows it. */
  private boolean isByCardAlone(Request request) {
    if (ring.formatVersion() < AccessPolicy.RECORD_VERSION
        || ClientIdentity.hasCertificate(request)
        || TokenRoutes.bearerToken(request).isPresent()) {
      return false;
    }
    List<String> path = request.segments();
    return isPublic(request)
        || (path.size() > 1
            && path.get(0).equals("v1")
            && (FOR_CARDS.contains(path.get(1))
                || String.join("/", path).matches("v1/keys/[^/]+/" + OpenPgpRoutes.PATH))
            && request.header(AgentCalls.HEADER).isPresent());
  }

  /** Returns true for the calls that need no credentials. */
  static boolean isPublic(Request request) {
    return request.isGet() && request.body().isEmpty() && PUBLIC.contains(request.segments());
  }

  /**
   * @param charge attributes a route's answer to the card
   */
  private CompletionStage<Reply> byCard(Request request, BiFunction<Reply, String, Reply> charge) {
    if (isPublic(request)) {
      return CompletableFuture.completedFuture(
          switch (request.segments().get(1)) {
            case "challenge" -> challenge(request);
            case "oidc-keys" -> jobs.issuerKeys();
            default -> revokedServices();
          });
    }
    String card = calls.cardHolder(request);
    return problems.around(
        () -> card,
        () ->
            routed(request, card, () -> cardRoutes(request, card))
                .thenApply(reply -> charge.apply(reply, card)));
  }

  /** Lists the identity keys that services have lost, so that they can learn of it and seal. */
  private Reply revokedServices() {
    List<String> serials =
        ring.parties(Role.SERVICE).stream()
            .flatMap(now ->
                ring.history(now.name()).stream()
                    .map(Ring.Party::serial)
                    .filter(serial -> now.revoked() || !serial.equals(now.serial())))
            .distinct()
            .toList();
    return ok(Map.of("serials", serials));
  }

  private Route cardRoutes(Request request, String card) {
    return concat(
        pathPrefix("inbox", () -> inbox.routes(request, Optional.of(card))),
        openPgp.read(() -> {
          var _ = calls.caller(request, Optional.empty());
        }),
        path("records/NUMBER", sequence -> onCardGet(request, () -> records.showToCard(sequence))),
        path("attachments/HASH", sha256 -> onCardGet(request, () -> attachments.show(sha256))));
  }

  /** Spends the card's call, and then reads. */
  private Route onCardGet(Request request, Supplier<CompletionStage<Reply>> read) {
    return onGet(() -> {
      var _ = calls.caller(request, Optional.empty());
      return read.get();
    });
  }

  /** Identifies the requester by the access token if there is one, else by the certificate. */
  private CompletionStage<String> requester(Request request) {
    return TokenRoutes.bearerToken(request)
        .map(token -> tokens.requester(request, token))
        .orElseGet(
            () -> CompletableFuture.completedFuture(ClientIdentity.requester(request, ring)));
  }

  /** Answers an authenticated caller, and charges the answer to their budget. */
  private CompletionStage<Reply> authenticated(Request request, String caller, Supplier<Route> v1) {
    return routed(request, caller, v1).thenApply(reply -> answers.bounded(reply, caller));
  }

  private CompletionStage<Reply> routed(Request request, String caller, Supplier<Route> v1) {
    request.peer().proved();
    calls.callers().saw(caller);
    return pathPrefix("v1", v1).answer(new Route.Position(request));
  }

  private Route v1(Request request, String requester) {
    return concat(
        pathPrefix("requests", () -> requests.routes(request, requester)),
        pathPrefix("inbox", () -> inbox.routes(request, Optional.empty())),
        pathPrefix("records", () -> records.routes(request, requester)),
        pathPrefix("attachments", () -> attachments.routes(request, requester)),
        openPgp.read(),
        path(OpenPgpRoutes.PATH, () -> onGet(() -> openPgp.keys().thenApply(Routes::ok))),
        pathPrefix("tokens", () -> tokens.routes(request, requester)),
        pathPrefix("keys/NAME", name -> keyRoutes(request, requester, name)),
        path("challenge", () -> onGetNow(() -> challenge(request))),
        path("revoked-services", () -> onGetNow(() -> revokedServices())),
        path("oidc-keys", () -> onGetNow(() -> jobs.issuerKeys())),
        path("formats", () -> onGet(this::formats)),
        path(
            "locks",
            () -> onGet(() -> asker.ask(CoordinatorCommand.GetLocks::new).thenApply(Routes::ok))),
        path(
            "status",
            () ->
                onGet(() ->
                    ask(requester).thenApply(status -> ok(PolicyDetails.json(status, ring))))),
        path(ReceiptRoutes.PATH, () -> receipts.routes(request)),
        path("log-head", () -> logHead.of(request, requester)),
        path("rehearsal", () -> rehearsal.ofRequester(request, requester)),
        path("delegations", delegations::ofRequester),
        path("pauses", () -> new PauseRoutes(asker, bodies, calls).ofRequester(requester)),
        path("custody", () -> onGet(this::custody)),
        path("metrics", () -> onGet(() -> metrics.answer(requester))),
        path("health", () -> onGet(() -> health(requester))),
        path("signs", () -> onGetNow(() -> ok(facts.signs()))),
        path("coordinators", () -> onGetNow(() -> ok(facts.coordinators()))),
        path("database", () -> onGet(() -> facts.database().thenApply(Routes::ok))),
        path("oversight", () -> onGet(() -> facts.oversight(requester).thenApply(Routes::ok))),
        path("archiving", () -> onGetNow(() -> ok(facts.archiving()))),
        path("certificates", () -> onGetNow(() -> ok(CertificateView.of(ring)))),
        path("openapi.json", () -> onGetNow(() -> description)));
  }

  private Route keyRoutes(Request request, String requester, String name) {
    return concat(
        pathEnd(() -> onGetNow(() -> ok(KeyView.of(key(name), ring)))),
        path(
            OpenPgpRoutes.PATH,
            () ->
                onPost(() ->
                    bodies
                        .read(request, OpenPgpRoutes.Upload.class)
                        .thenCompose(body -> openPgp.store(key(name), requester, body)))),
        path(
            "openpgp-offer",
            () ->
                onPost(() ->
                    bodies
                        .read(request, OpenPgpRoutes.Offer.class)
                        .thenCompose(body -> openPgp.offer(key(name), requester, body)))),
        path("public.pem", () -> onGetNow(() -> pem(key(name)))),
        authority.routes(request, requester, () -> key(name)));
  }

  private CompletionStage<Reply> formats() {
    return asker
        .ask(CoordinatorCommand.GetFormatVersions::new)
        .thenCombine(
            asker.ask(CoordinatorCommand.GetBuilds::new),
            (nodes, builds) -> RecordRoutes.formats(nodes, builds, /* subjects= */ true));
  }

  private CompletionStage<Reply> custody() {
    return asker
        .ask(CoordinatorCommand.GetCustody::new)
        .thenApply(reply -> ok(((CoordinatorCommand.Shares) reply).view()));
  }

  private CompletionStage<Reply> health(String requester) {
    return facts.ofNodes(requester).thenApply(found -> HealthView.of(found).response());
  }

  private CompletionStage<StatusView> ask(String requester) {
    return asker.ask(
        (ActorRef<StatusView> replyTo) -> new CoordinatorCommand.GetStatus(requester, replyTo));
  }

  static String requireId(String id) {
    if (!Hex.spells(id, 32)) {
      throw Problem.notFound("a request's id has 64 lower-case hex digits");
    }
    return id;
  }

  private Ring.KeySet key(String name) {
    return key(ring, name);
  }

  static Ring.KeySet key(Ring ring, String name) {
    return ring.key(name)
        .orElseThrow(() -> Problem.notFound("no key named '" + Name.printable(name) + "'"));
  }

  private static Reply pem(Ring.KeySet key) {
    return Reply.ok(PEM, KeyView.pem(key).getBytes(StandardCharsets.US_ASCII));
  }

  /** Parses the query parameter {@code wait}, in seconds. */
  static Duration waitOf(Request request, HttpSetup setup) {
    String text = request.query().get("wait").orElse("0");
    long max = setup.limits().waitMax().toSeconds();
    if (!SECONDS.matcher(text).matches() || Long.parseLong(text) > max) {
      throw Problem.badRequest(
          "wait must be 0 to " + max + " seconds, got '" + Name.printable(text) + "'");
    }
    return Duration.ofSeconds(Long.parseLong(text));
  }

  /** Parses the query parameter {@code limit}, the size of a page. */
  static int limitOf(Request request, int usual, int most) {
    String limit = request.query().get("limit").orElse(Integer.toString(usual));
    if (!limit.matches("[1-9][0-9]{0,2}") || Integer.parseInt(limit) > most) {
      throw Problem.badRequest(
          "limit must be 1 to " + most + ", got '" + Name.printable(limit) + "'");
    }
    return Integer.parseInt(limit);
  }

  static Reply ok(Object value) {
    return Reply.json(value);
  }

  static Reply json(int status, Object value) {
    return new Reply(status, Reply.JSON, Octets.of(Json.write(value)));
  }

  private static Reply readDescription() {
    try (InputStream in =
        Routes.class.getResourceAsStream("/io/countersign/coordinator/http/openapi.json")) {
      byte[] json = Objects.requireNonNull(in, "openapi.json").readAllBytes();
      return Reply.ok(Reply.JSON, json);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
