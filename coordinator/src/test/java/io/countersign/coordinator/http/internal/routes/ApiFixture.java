package io.countersign.coordinator.http.internal.routes;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.AskPattern;
import akka.actor.typed.javadsl.Behaviors;
import com.fasterxml.jackson.databind.JsonNode;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.FakeNet;
import io.countersign.coordinator.MandateSamples;
import io.countersign.coordinator.MemoryRecords;
import io.countersign.coordinator.TestCoordinator;
import io.countersign.coordinator.http.HttpSetup;
import io.countersign.coordinator.internal.ca.CaService;
import io.countersign.coordinator.internal.ca.OpenPgpReading;
import io.countersign.coordinator.internal.ca.OpenPgpStore;
import io.countersign.coordinator.internal.history.ChangeTitles;
import io.countersign.coordinator.internal.history.RequestHistory;
import io.countersign.coordinator.journal.SyncedJournal;
import io.countersign.protocol.evidence.AgentCall;
import io.countersign.protocol.evidence.Approval;
import io.countersign.protocol.evidence.Dissent;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedDissent;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.internal.policy.ReleasePart;
import io.countersign.protocol.internal.sealed.SealedSender;
import io.countersign.protocol.testing.TestMandates;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.wire.WireMessage;
import io.countersign.web.internal.WebListener;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import javax.net.ssl.SSLEngine;

/**
 * Test fixture: a coordinator with its API over real TLS, and a client for requesters and
 * approvers.
 */
final class ApiFixture {
  private final TestRing made;
  private final byte[] document;
  private final FakeNet net;
  private final MemoryRecords records;
  private final TestCoordinator coordinator;
  private final WebListener listener;
  private final HttpClient terminal;
  private volatile ApiServer.Handler handler;
  private final AtomicInteger engines = new AtomicInteger();
  private final AtomicInteger fronts = new AtomicInteger();

  /**
   * @param document the document to sign
   * @param persons approvers' nodes whose approvers decide manually
   */
  ApiFixture(TestRing made, byte[] document, Path folder, String... persons) throws Exception {
    this(made, document, folder, message -> {}, persons);
  }

  /** Starts with a watcher, as for {@link #watch}. */
  ApiFixture(
      TestRing made, byte[] document, Path folder, Consumer<WireMessage> watcher, String... persons)
      throws Exception {
    this.made = made;
    this.document = document.clone();
    this.net = new FakeNet(made);
    net.watch(watcher);
    for (String node : persons) {
      net.decideThemselves(node);
    }
    this.records = MemoryRecords.from(made.text());
    this.coordinator = TestCoordinator.start(made, net, folder, records);
    RequestHistory.get(coordinator.system())
        .follow(
            new RequestHistory.Sources(
                folder,
                SyncedJournal.get(coordinator.system()).file().source(),
                false,
                ChangeTitles.NONE));
    HttpSetup setup = setup(Clock.systemUTC());
    this.handler =
        ApiServer.serving(
            coordinator.system(),
            coordinator.system(),
            setup,
            Optional.of(made.agreement(TestRing.COORDINATOR)));
    this.listener =
        ApiServer.listen(coordinator.system(), request -> handler.answer(request), setup, Set.of());
    this.terminal = HttpClient.newBuilder().sslContext(made.tls(TestRing.REQUESTER)).build();
  }

  /** Has the coordinator take any bytes for an OpenPGP certificate of key main. */
  void readOpenPgp(long expires) {
    Ring.KeySet key = made.ring().key(TestRing.MAIN).orElseThrow();
    long created = made.ring().added(key).getEpochSecond();
    OpenPgpReading.get(coordinator.system())
        .use(bytes ->
            Map.of(
                OpenPgpStore.nameOf(key.verificationKey()),
                new OpenPgpStore.Entry(1, bytes, "AB", "AB", created, expires, false)));
  }

  RequestHistory history() {
    return RequestHistory.get(coordinator.system());
  }

  private HttpSetup setup(Clock clock) {
    return new HttpSetup(
        TestRing.COORDINATOR,
        made.ring(),
        "127.0.0.1",
        0,
        this::engine,
        clock,
        HttpSetup.Limits.defaults(),
        records,
        true);
  }

  /** Moves the clock of the routes ahead; the coordinator behind them keeps its own. */
  void ahead(Duration offset) {
    HttpSetup later = setup(Clock.offset(Clock.systemUTC(), offset));
    handler =
        ApiServer.serving(coordinator.system(), coordinator.system(), later, Optional.empty());
  }

  /** Gives the coordinator a request for the document without the checks of the API. */
  void enter(SignedRequest request) throws Exception {
    AskPattern.ask(
            coordinator.system(),
            (ActorRef<CoordinatorCommand.Reply> to) ->
                new CoordinatorCommand.Submit(request, Octets.of(document), to),
            Duration.ofMinutes(1),
            coordinator.system().scheduler())
        .toCompletableFuture()
        .get();
  }

  /** Submits a batch that claims a place in a release of two, whose id repeats a digit. */
  SignedRequest submitPart(String release, int position, String after) throws Exception {
    TestMandates mandates = new TestMandates(made, Instant.now());
    Mandate batch = mandates.batch("file");
    TestMandates.Draft draft =
        mandates.use(
            batch, new ReleasePart(release.repeat(32), position, 2, after.repeat(32)).name());
    draft.purpose = Batch.PURPOSE;
    draft.nonce = "0".repeat(32);
    draft.content = batch.content();
    SignedRequest signed = draft.sign();
    send("/v1/requests", MandateSamples.body(signed, batch.content(), Map.of()), "");
    return signed;
  }

  /** Starts new routes, whose commands reach the coordinator unless they are answered here. */
  void intercept(Predicate<CoordinatorCommand> answered) {
    ActorRef<CoordinatorCommand> front =
        coordinator
            .system()
            .systemActorOf(
                Behaviors.receiveMessage((CoordinatorCommand command) -> {
                  if (!answered.test(command)) {
                    coordinator.system().tell(command);
                  }
                  return Behaviors.same();
                }),
                "front-" + fronts.incrementAndGet(),
                Props.empty());
    handler =
        ApiServer.serving(
            coordinator.system(),
            front,
            setup(Clock.systemUTC()),
            Optional.of(made.agreement(TestRing.COORDINATOR)));
  }

  /** Waits for what the routes write and read in the background. */
  void settle() {
    CaService service = CaService.get(coordinator.system());
    service.writing(storage -> true).toCompletableFuture().join();
    service.reading(storage -> true).toCompletableFuture().join();
  }

  /** Returns the routes, for calls without a connection. */
  ApiServer.Handler handler() {
    return handler;
  }

  /** Answers as a standby from now on. */
  void standBy() {
    handler = ApiServer.standingBy(() -> "another serves");
  }

  /** Returns the number of TLS engines that the listener has created. */
  int engines() {
    return engines.get();
  }

  private SSLEngine engine() {
    engines.incrementAndGet();
    SSLEngine engine = made.tls(TestRing.COORDINATOR).createSSLEngine();
    engine.setUseClientMode(false);
    engine.setWantClientAuth(true);
    return engine;
  }

  /** Calls without a certificate, and with the token if it is not empty. */
  HttpResponse<String> stranger(String method, String target, String body, String token)
      throws Exception {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(uri(target))
            .header("Content-Type", "application/json")
            .method(method, BodyPublishers.ofString(body));
    if (!token.isEmpty()) {
      request.header("Authorization", "Bearer " + token);
    }
    return HttpClient.newBuilder()
        .sslContext(HttpApiIT.withoutCertificate(made))
        .build()
        .send(request.build(), BodyHandlers.ofString());
  }

  private URI uri(String target) {
    return URI.create("https://127.0.0.1:" + port() + target);
  }

  int port() {
    return listener.address().getPort();
  }

  void end() throws Exception {
    listener.close();
    coordinator.close();
    net.close();
  }

  /** A new request for the document. */
  SignedRequest request() {
    return made.request(
        document, SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, "parallel", Instant.now());
  }

  String body(SignedRequest request) {
    return "{\"request\": \"%s\", \"content\": \"%s\"}"
        .formatted(request.jws().text(), Base64.getEncoder().encodeToString(document));
  }

  SignedRequest submit() throws Exception {
    SignedRequest request = request();
    assertThat(send("/v1/requests", body(request), "").statusCode()).isEqualTo(202);
    return request;
  }

  /**
   * @param evidence the agent's signed decision; empty for a read
   */
  HttpResponse<String> call(String agent, String target, String evidence) throws Exception {
    return call(
        terminal,
        agent,
        made.ring().agent(agent).orElseThrow().serial(),
        made.cardSigner(agent),
        target,
        evidence);
  }

  /** A call with a person's card. */
  HttpResponse<String> call(TestPeople people, String name, String target, String evidence)
      throws Exception {
    String serial = made.ring().agent(name).orElseThrow().serial();
    return call(terminal, name, serial, people.signer(name), target, evidence);
  }

  /** Shows each message to a device or approvers' node. */
  void watch(Consumer<WireMessage> watcher) {
    net.watch(watcher);
  }

  /** An approver's call with the given client and card. */
  HttpResponse<String> call(
      HttpClient client,
      String agent,
      String serial,
      Jws.Signer card,
      String target,
      String evidence)
      throws Exception {
    String challenge = json(send(client, "GET", "/v1/challenge", "", "")).get("challenge").asText();
    String call = unsignedCall(agent, challenge, target, evidence).sign(serial, card);
    return send(client, evidence.isEmpty() ? "GET" : "POST", target, evidenceBody(evidence), call);
  }

  AgentCall unsignedCall(String agent, String challenge, String target, String evidence) {
    byte[] nonce = new byte[16];
    new SecureRandom().nextBytes(nonce);
    String hash =
        evidence.isEmpty()
            ? ""
            : Octets.of(evidence.getBytes(StandardCharsets.UTF_8)).sha256().hex();
    return new AgentCall(
        AgentCall.VERSION,
        made.ring().genesis().hex(),
        TestRing.COORDINATOR,
        agent,
        challenge,
        HexFormat.of().formatHex(nonce),
        evidence.isEmpty() ? "GET" : "POST",
        target,
        hash);
  }

  static String evidenceBody(String evidence) {
    return evidence.isEmpty() ? "" : "{\"evidence\": \"" + evidence.replace("\"", "\\\"") + "\"}";
  }

  /** Returns a new session of sealed calls to the coordinator. */
  SealedSender sealer() {
    Octets key = made.ring().party(TestRing.COORDINATOR).orElseThrow().agreement();
    return new SealedSender(
        made.ring().genesis().hex(), TestRing.COORDINATOR, key, Clock.systemUTC());
  }

  <T> HttpResponse<T> postSealed(
      HttpClient client, byte[] sealed, HttpResponse.BodyHandler<T> reader) throws Exception {
    HttpRequest.Builder request = HttpRequest.newBuilder(uri("/v1/sealed"));
    return client.send(request.POST(BodyPublishers.ofByteArray(sealed)).build(), reader);
  }

  /**
   * @param body the body of a POST; empty for a GET
   * @param call an agent's signed call; empty for a requester
   */
  HttpResponse<String> send(String target, String body, String call) throws Exception {
    return send(body.isEmpty() ? "GET" : "POST", target, body, call);
  }

  HttpResponse<String> send(String method, String target, String body, String call)
      throws Exception {
    return send(terminal, method, target, body, call);
  }

  /** A call with the certificate of another party. */
  HttpResponse<String> sendAs(String party, String method, String target, String body)
      throws Exception {
    HttpClient other = HttpClient.newBuilder().sslContext(made.tls(party)).build();
    return send(other, method, target, body, "");
  }

  HttpResponse<String> send(
      HttpClient client, String method, String target, String body, String call) throws Exception {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(uri(target))
            .method(
                method, body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body));
    if (!call.isEmpty()) {
      request.header(AgentCalls.HEADER, call);
    }
    if (!body.isEmpty()) {
      request.header("Content-Type", "application/json");
    }
    return client.send(request.build(), BodyHandlers.ofString());
  }

  String approval(String agent, SignedRequest request) {
    Ring.Agent known = made.ring().agent(agent).orElseThrow();
    Approval approval =
        new Approval(
            Approval.VERSION,
            request.id().hex(),
            known.device(),
            made.ring().party(known.device()).orElseThrow().serial(),
            request.request().digest(),
            request.request().key(),
            request.request().purpose(),
            agent,
            Instant.now().getEpochSecond(),
            request.request().notAfter());
    return SignedApproval.sign(approval, known.serial(), made.cardSigner(agent)).jws().text();
  }

  String dissent(String agent, SignedRequest request, String act) {
    Ring.Agent known = made.ring().agent(agent).orElseThrow();
    Dissent dissent =
        new Dissent(
            Dissent.VERSION,
            request.id().hex(),
            known.device(),
            request.request().digest(),
            agent,
            act,
            "wrong draft",
            Instant.now().getEpochSecond());
    return SignedDissent.sign(dissent, known.serial(), made.cardSigner(agent)).jws().text();
  }

  static JsonNode json(HttpResponse<String> response) throws IOException {
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return Json.reader(JsonNode.class).readValue(response.body());
  }
}
