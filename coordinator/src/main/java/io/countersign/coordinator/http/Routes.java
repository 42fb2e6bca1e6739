package io.countersign.coordinator.http;

import static akka.http.javadsl.server.Directives.complete;
import static akka.http.javadsl.server.Directives.completeWithFuture;
import static akka.http.javadsl.server.Directives.concat;
import static akka.http.javadsl.server.Directives.extractRequest;
import static akka.http.javadsl.server.Directives.get;
import static akka.http.javadsl.server.Directives.handleExceptions;
import static akka.http.javadsl.server.Directives.handleRejections;
import static akka.http.javadsl.server.Directives.mapResponse;
import static akka.http.javadsl.server.Directives.mapUnmatchedPath;
import static akka.http.javadsl.server.Directives.onSuccess;
import static akka.http.javadsl.server.Directives.path;
import static akka.http.javadsl.server.Directives.pathEnd;
import static akka.http.javadsl.server.Directives.pathPrefix;
import static akka.http.javadsl.server.Directives.post;
import static akka.http.javadsl.server.PathMatchers.segment;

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
import akka.http.javadsl.server.Route;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.StatusView;
import io.countersign.coordinator.http.internal.Listener;
import io.countersign.coordinator.http.internal.ResponseBudget;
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
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import scala.jdk.javaapi.FutureConverters;

/**
 * The route tree of {@code /v1}. A call is checked in this order: credentials, path, method,
 * parameters, body. Every failure is answered with a {@link Problem}.
 */
final class Routes {
  private static final ContentType PEM =
      ContentTypes.create(MediaTypes.applicationBinary("x-pem-file", true));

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
  private final HttpResponse description = readDescription();

  /** Attributes a response to an authenticated caller. */
  private interface Accounting {
    HttpResponse charge(HttpResponse response, String caller);
  }

  Routes(
      ActorSystem<?> system,
      ActorRef<CoordinatorCommand> coordinator,
      HttpSetup setup,
      Optional<AgreementKey> agreement) {
    this.ring = setup.ring();
    this.asker = new Asker(coordinator, setup.limits().answer(), system);
    this.bodies = new BodyReader(system, setup);
    this.problems = new ProblemResponses(system, coordinator, bodies);
    this.answers = new ResponseBudget(system, Problem::tooManyResponses);
    Executor disk = system.dispatchers().lookup(DispatcherSelector.blocking());
    this.records = new RecordRoutes(setup, asker, bodies, disk);
    EvidenceRoutes evidence = new EvidenceRoutes(setup.records(), disk);
    HistoryRoutes history = new HistoryRoutes(setup, asker, RequestHistory.get(system), disk);
    this.requests = new RequestRoutes(setup, asker, bodies, evidence, history, records);
    this.jobs = new JobRoutes(setup, asker, bodies, requests, records);
    this.calls = new AgentCalls(setup, System::nanoTime, CardUses.get(system));
    calls.callers().keepIn(new LastUses(CaService.get(system), ring, setup.clock()));
    this.authority = new CaRoutes(CaService.get(system), ring, bodies);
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
            .map(
                key ->
                    new SealedRecipient(
                        ring.genesis().hex(), setup.coordinator(), key, setup.clock()))
            .map(
                opener ->
                    new SealedRoutes(system, setup, opener, handler(unsealed(), system), answers));
  }

  static HttpApi.Answers handler(Route route, ActorSystem<?> system) {
    var handler = akka.http.scaladsl.server.Route.toFunction(route.asScala(), system);
    // Route.handler of the Java DSL does the same, but declares a checked exception.
    return request ->
        FutureConverters.asJava(handler.apply((akka.http.scaladsl.model.HttpRequest) request))
            .thenApply(HttpResponse.class::cast);
  }

  Route all() {
    return answering(this::byCredentials);
  }

  /** Returns the routes for the call inside a sealed call: those of a card by itself. */
  private Route unsealed() {
    return answering(
        request -> {
          if (!isByCardAlone(request)) {
            throw Problem.badRequest(
                "a sealed call must be GET /v1/challenge, or a call of /v1/inbox, /v1/records or"
                    + " /v1/attachments that an approver's card signed");
          }
          return byCard(
              request, (response, card) -> response.addAttribute(SealedRoutes.CARD, card));
        });
  }

  private HttpResponse challenge(HttpRequest request) {
    return inbox.challenge().addHeaders(request.getHeader(ECHO).stream().toList());
  }

  private Route answering(Function<HttpRequest, Route> routes) {
    return extractRequest(
        request ->
            handleExceptions(
                problems.handler(request, () -> ClientIdentity.name(request, ring)),
                () -> routes.apply(request)));
  }

  private Route byCredentials(HttpRequest request) {
    if (JobRoutes.isByJob(request)) {
      JobCall.Caller job = jobs.caller(request);
      return handleExceptions(
          problems.handler(request, job::requester),
          () ->
              authenticated(
                  request,
                  job.requester(),
                  answers::bounded,
                  () -> jobs.routes(BodyReader.ofRequester(request, job.requester()), job)));
    }
    Optional<String> proposer =
        request.getHeader(AgentCalls.PASS).map(pass -> calls.proposer(pass.value()));
    if (proposer.isPresent()) {
      String name = proposer.get();
      return handleExceptions(
          problems.handler(request, () -> name),
          () ->
              authenticated(
                  request,
                  name,
                  answers::bounded,
                  () -> v1(BodyReader.ofCard(request, name), name)));
    }
    boolean token = TokenRoutes.bearerToken(request).isPresent();
    if (!token
        && sealed.isPresent()
        && PolicyDetails.exist(ring)
        && SealedRoutes.isSealed(request)) {
      return completeWithFuture(sealed.get().answer(request));
    }
    if (!token && ReceiptRoutes.isDelivery(request)) {
      return completeWithFuture(receipts.take(request));
    }
    if (!token && OverviewRoutes.isOverview(request)) {
      return authenticated(
          request,
          ClientIdentity.console(request, ring),
          answers::bounded,
          () -> pathPrefix("overview", () -> overview.routes(request)));
    }
    return isByCardAlone(request)
        ? byCard(request, answers::bounded)
        : authenticate(
            request,
            requester ->
                authenticated(
                    request,
                    requester,
                    answers::bounded,
                    () -> v1(BodyReader.ofRequester(request, requester), requester)));
  }

  /** Returns true for an approver's call without a certificate or token, if the ring allows it. */
  private boolean isByCardAlone(HttpRequest request) {
    if (ring.formatVersion() < AccessPolicy.RECORD_VERSION
        || ClientIdentity.hasCertificate(request)
        || TokenRoutes.bearerToken(request).isPresent()) {
      return false;
    }
    List<String> path = segments(request);
    return isPublic(request)
        || (path.size() > 1
            && path.get(0).equals("v1")
            && (FOR_CARDS.contains(path.get(1))
                || String.join("/", path).matches("v1/keys/[^/]+/" + OpenPgpRoutes.PATH))
            && request.getHeader(AgentCalls.HEADER).isPresent());
  }

  /** Returns true for the calls that need no credentials. */
  static boolean isPublic(HttpRequest request) {
    return request.method().equals(HttpMethods.GET)
        && request.entity().isKnownEmpty()
        && PUBLIC.contains(segments(request));
  }

  private Route byCard(HttpRequest request, Accounting accounting) {
    if (isPublic(request)) {
      return complete(
          switch (segments(request).get(1)) {
            case "challenge" -> challenge(request);
            case "oidc-keys" -> jobs.issuerKeys();
            default -> revokedServices();
          });
    }
    String card = calls.cardHolder(request);
    return handleExceptions(
        problems.handler(request, () -> card), () -> cardRoutes(request, card, accounting));
  }

  /** Lists the identity keys that services have lost, so that they can learn of it and seal. */
  private HttpResponse revokedServices() {
    List<String> serials =
        ring.parties(Role.SERVICE).stream()
            .flatMap(
                now ->
                    ring.history(now.name()).stream()
                        .map(Ring.Party::serial)
                        .filter(serial -> now.revoked() || !serial.equals(now.serial())))
            .distinct()
            .toList();
    return ok(Map.of("serials", serials));
  }

  private Route cardRoutes(HttpRequest request, String card, Accounting accounting) {
    return authenticated(
        request,
        card,
        accounting,
        () ->
            concat(
                pathPrefix("inbox", () -> inbox.routes(request, Optional.of(card))),
                openPgp.read(
                    () -> {
                      String unused = calls.caller(request, Optional.empty());
                    }),
                path(
                    segment("records").slash(segment()),
                    sequence -> onCardGet(request, () -> records.showToCard(sequence))),
                path(
                    segment("attachments").slash(segment()),
                    sha256 -> onCardGet(request, () -> attachments.show(sha256)))));
  }

  /** Spends the card's call, and then reads. */
  private Route onCardGet(HttpRequest request, Supplier<CompletionStage<HttpResponse>> read) {
    return onGet(
        () -> {
          String unused = calls.caller(request, Optional.empty());
          return read.get();
        });
  }

  /** Identifies the requester by the access token if there is one, else by the certificate. */
  private Route authenticate(HttpRequest request, Function<String, Route> inner) {
    return TokenRoutes.bearerToken(request)
        .<Route>map(token -> onSuccess(tokens.requester(request, token), inner))
        .orElseGet(() -> inner.apply(ClientIdentity.requester(request, ring)));
  }

  private Route authenticated(
      HttpRequest request, String caller, Accounting accounting, Supplier<Route> v1) {
    Listener.proved(request);
    calls.callers().saw(caller);
    Route api = mapUnmatchedPath(Routes::withoutEmptySegments, () -> pathPrefix("v1", v1));
    return mapResponse(
        response -> accounting.charge(response, caller),
        () -> handleRejections(ProblemResponses.unmatched(request), () -> api));
  }

  private Route v1(HttpRequest request, String requester) {
    return concat(
        pathPrefix("requests", () -> requests.routes(request, requester)),
        pathPrefix("inbox", () -> inbox.routes(request, Optional.empty())),
        pathPrefix("records", () -> records.routes(request, requester)),
        pathPrefix("attachments", () -> attachments.routes(request, requester)),
        openPgp.read(),
        path(OpenPgpRoutes.PATH, () -> onGet(() -> openPgp.keys().thenApply(Routes::ok))),
        pathPrefix("tokens", () -> tokens.routes(request, requester)),
        pathPrefix(
            "keys", () -> pathPrefix(segment(), name -> keyRoutes(request, requester, name))),
        path("challenge", () -> get(() -> complete(challenge(request)))),
        path("revoked-services", () -> get(() -> complete(revokedServices()))),
        path("oidc-keys", () -> get(() -> complete(jobs.issuerKeys()))),
        path("formats", () -> onGet(this::formats)),
        path(
            "locks",
            () -> onGet(() -> asker.ask(CoordinatorCommand.GetLocks::new).thenApply(Routes::ok))),
        path(
            "status",
            () ->
                onGet(
                    () ->
                        ask(requester).thenApply(status -> ok(PolicyDetails.json(status, ring))))),
        path(ReceiptRoutes.PATH, () -> receipts.routes(request)),
        path("log-head", () -> logHead.of(request, requester)),
        path("rehearsal", () -> rehearsal.ofRequester(request, requester)),
        path("delegations", delegations::ofRequester),
        path("pauses", () -> new PauseRoutes(asker, bodies, calls).ofRequester(requester)),
        path("custody", () -> onGet(this::custody)),
        path("metrics", () -> onGet(() -> metrics.answer(requester))),
        path("health", () -> onGet(() -> health(requester))),
        path("signs", () -> get(() -> complete(ok(facts.signs())))),
        path("database", () -> onGet(() -> facts.database().thenApply(Routes::ok))),
        path("oversight", () -> onGet(() -> facts.oversight(requester).thenApply(Routes::ok))),
        path("archiving", () -> get(() -> complete(ok(facts.archiving())))),
        path("certificates", () -> get(() -> complete(ok(CertificateView.of(ring))))),
        path("openapi.json", () -> get(() -> complete(description))));
  }

  private Route keyRoutes(HttpRequest request, String requester, String name) {
    return concat(
        pathEnd(() -> get(() -> complete(ok(KeyView.of(key(name), ring))))),
        path(
            OpenPgpRoutes.PATH,
            () ->
                onPost(
                    () ->
                        bodies
                            .read(request, OpenPgpRoutes.Upload.class)
                            .thenCompose(body -> openPgp.store(key(name), requester, body)))),
        path("public.pem", () -> get(() -> complete(pem(key(name))))),
        authority.routes(request, requester, () -> key(name)));
  }

  /** Runs the operation for a GET. The server turns HEAD into GET before routing. */
  static Route onGet(Supplier<CompletionStage<HttpResponse>> operation) {
    return get(() -> completeWithFuture(operation.get()));
  }

  static Route onPost(Supplier<CompletionStage<HttpResponse>> operation) {
    return post(() -> completeWithFuture(operation.get()));
  }

  /** Drops doubled and trailing slashes, which the API ignores. */
  private static String withoutEmptySegments(String path) {
    return path.replaceAll("/(?=/|$)", "");
  }

  static List<String> segments(HttpRequest request) {
    List<String> path = new ArrayList<>();
    request.getUri().pathSegments().forEach(path::add);
    return path;
  }

  private CompletionStage<HttpResponse> formats() {
    return asker
        .ask(CoordinatorCommand.GetFormatVersions::new)
        .thenCombine(
            asker.ask(CoordinatorCommand.GetBuilds::new),
            (nodes, builds) ->
                RecordRoutes.formats(
                    nodes, builds, new SubjectAdmission(asker, ring).areTakenBy(nodes)));
  }

  private CompletionStage<HttpResponse> custody() {
    return asker
        .ask(CoordinatorCommand.GetCustody::new)
        .thenApply(reply -> ok(((CoordinatorCommand.Shares) reply).view()));
  }

  private CompletionStage<HttpResponse> health(String requester) {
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

  private static HttpResponse pem(Ring.KeySet key) {
    return HttpResponse.create()
        .withEntity(HttpEntities.create(PEM, KeyView.pem(key).getBytes(StandardCharsets.US_ASCII)));
  }

  /** Parses the query parameter {@code wait}, in seconds. */
  static Duration waitOf(HttpRequest request, HttpSetup setup) {
    String text = request.getUri().query().get("wait").orElse("0");
    long max = setup.limits().waitMax().toSeconds();
    if (!SECONDS.matcher(text).matches() || Long.parseLong(text) > max) {
      throw Problem.badRequest(
          "wait must be 0 to " + max + " seconds, got '" + Name.printable(text) + "'");
    }
    return Duration.ofSeconds(Long.parseLong(text));
  }

  /** Parses the query parameter {@code limit}, the size of a page. */
  static int limitOf(HttpRequest request, int usual, int most) {
    String limit = request.getUri().query().get("limit").orElse(Integer.toString(usual));
    if (!limit.matches("[1-9][0-9]{0,2}") || Integer.parseInt(limit) > most) {
      throw Problem.badRequest(
          "limit must be 1 to " + most + ", got '" + Name.printable(limit) + "'");
    }
    return Integer.parseInt(limit);
  }

  static HttpResponse ok(Object value) {
    return json(StatusCodes.OK.intValue(), value);
  }

  static HttpResponse json(int status, Object value) {
    return HttpResponse.create()
        .withStatus(status)
        .withEntity(HttpEntities.create(ContentTypes.APPLICATION_JSON, Json.write(value)));
  }

  private static HttpResponse readDescription() {
    try (InputStream in = Routes.class.getResourceAsStream("openapi.json")) {
      byte[] json = Objects.requireNonNull(in, "openapi.json").readAllBytes();
      return HttpResponse.create().withEntity(ContentTypes.APPLICATION_JSON, json);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
