package io.countersign.deploy.console.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.countersign.deploy.config.ClientConfig;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.tls.CardTls;
import io.countersign.deploy.tls.TlsKeys;
import io.countersign.deploy.web.internal.NodeListener;
import io.countersign.deploy.web.internal.Refusal;
import io.countersign.deploy.web.internal.WebRoute;
import io.countersign.deploy.web.internal.WebServer;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.testing.TestEvidence;
import io.countersign.protocol.testing.TestMandates;
import io.countersign.protocol.testing.TestPorts;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.web.internal.Reply;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A local console, through a node with the real relays, to a coordinator that echoes. */
@SuppressWarnings("NullAway.Init")
class ConsoleIT {
  private static final TestRing MADE = TestRing.withThreeCoordinators(2, 3);
  private static final String NODE = "agents-1";
  private static final String TOKEN = "signed-in";
  private static final Clock CLOCK = Clock.systemUTC();
  private static final HttpClient HTTP = HttpClient.newHttpClient();
  private static final List<String> RECORDS = new CopyOnWriteArrayList<>(List.of(MADE.text()));
  private static final byte[] DOCUMENT = ("<script>\u202e\n" + "y".repeat(100)).getBytes(UTF_8);

  private static NodeListener coordinator;
  private static WebServer node;
  private static LocalConsole local;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    coordinator =
        new NodeListener(
            new InetSocketAddress(loopback, 0),
            () -> MADE.tls(TestRing.COORDINATOR),
            new SSLParameters(null, new String[] {"TLSv1.3"}),
            Map.of(
                "/v1/sealed",
                new NodeListener.Route(1000, body -> body),
                "/large",
                new NodeListener.Route(1000, body -> new byte[Upstream.ANSWER_BYTES + 1])),
            CLOCK);
    Endpoint api = new Endpoint("127.0.0.1", coordinator.port());
    List<ClientConfig.Coordinator> configured =
        List.of(
            new ClientConfig.Coordinator(TestRing.COORDINATOR, api),
            new ClientConfig.Coordinator("coordinator-2", api));
    TlsKeys keys =
        TlsKeys.read(
            secret(folder.resolve("tls.p12"), MADE.keystore(NODE, "passphrase".toCharArray())),
            secret(folder.resolve("passphrase"), "passphrase".getBytes(UTF_8)));
    NodeRelays relays = new NodeRelays(MADE.ring(), keys, configured, CLOCK);
    Hello hello = new Hello(MADE.pin().hex(), "test", NODE, "", true, false, List.of());
    int port = TestPorts.reserve();
    URI url = URI.create("https://localhost:" + port);
    List<WebRoute> routes =
        List.of(
            WebRoute.get(ConsoleRoutes.HELLO, call -> Reply.json(hello)),
            WebRoute.post(ConsoleRoutes.HOST, 1000, relays::host),
            WebRoute.post(ConsoleRoutes.DESK, 1000, relays::desk),
            WebRoute.post(ConsoleRoutes.RECORDS, 1000, ConsoleIT::records));
    node =
        WebServer.https(
            new InetSocketAddress(loopback, port), url, () -> MADE.tls(NODE), routes, CLOCK);
    byte[] key = MADE.ring().party(NODE).orElseThrow().tls().getPublicKey().getEncoded();
    local = new LocalConsole(url, CardTls.pinnedTo(Octets.of(key).sha256()), 0, CLOCK);
  }

  static Path secret(Path file, byte[] content) throws IOException {
    return Files.setPosixFilePermissions(
        Files.write(file, content), PosixFilePermissions.fromString("rw-------"));
  }

  private static Reply records(WebRoute.Call call) throws InterruptedException {
    if (!call.header().apply(ConsoleRoutes.SESSION).equals(Optional.of(TOKEN))) {
      throw new Refusal(401, "session", "sign in again");
    }
    long from = ConsoleRoutes.From.of(call.body().read()).from();
    return Reply.json(new ConsoleRoutes.Records(RECORDS.stream().skip(from).limit(1).toList()));
  }

  @AfterAll
  static void stop() {
    local.close();
    node.close();
    coordinator.close();
  }

  private static JsonNode post(String path, Object body) throws Exception {
    return post(path, body, TOKEN);
  }

  private static JsonNode post(String path, Object body, String token) throws Exception {
    return send(
        HttpRequest.newBuilder(URI.create(local.url() + path))
            .headers("Content-Type", Reply.JSON, ConsoleRoutes.SESSION, token)
            .POST(HttpRequest.BodyPublishers.ofByteArray(Json.write(body))));
  }

  private static JsonNode send(HttpRequest.Builder request) throws Exception {
    byte[] answer = HTTP.send(request.build(), HttpResponse.BodyHandlers.ofByteArray()).body();
    return Json.read("test", answer, JsonNode.class);
  }

  private static String code(JsonNode answer) {
    return answer.path("code").asText();
  }

  private static String encoded(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  private static SignedRequest request() {
    return MADE.request(
        DOCUMENT, SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, "parallel", Instant.now());
  }

  @Test
  void offersNoPasskeysOnLoopback() throws Exception {
    JsonNode hello = send(HttpRequest.newBuilder(URI.create(local.url() + ConsoleRoutes.HELLO)));
    assertThat(hello.get("ring").asText()).isEqualTo(MADE.pin().hex());
    assertThat(hello.get("passkeys").asBoolean()).isFalse();
  }

  @Test
  void relaysOnlyToConfiguredCoordinatorsWithTheirOwnKey() throws Exception {
    assertThat(post("/api/host/coordinator-1", Map.of("a", 1))).hasToString("{\"a\":1}");
    assertThat(code(post("/api/host/coordinator-2", 1))).isEqualTo("unreachable");
    for (String path :
        List.of(
            "/api/host/coordinator-3",
            "/api/host/127.0.0.1:" + coordinator.port(),
            "/api/host/coordinator-1/v1/status",
            "/api/desk/agents-1/v1/delegation/act",
            "/api/desk/coordinator-1/v1/sealed")) {
      assertThat(code(post(path, 1))).as(path).isEqualTo("not-found");
    }
  }

  @Test
  void doesNotBufferAnOversizedAnswer() {
    String name = TestRing.COORDINATOR;
    var upstream =
        new Upstream(
            name, "127.0.0.1:" + coordinator.port(), CardTls.pinnedBy(MADE.ring(), name, CLOCK));
    assertThatThrownBy(() -> upstream.post("/large", new byte[1], "Content-Type", Reply.BYTES))
        .isInstanceOf(Refusal.class)
        .hasMessageContaining("more than " + Upstream.ANSWER_BYTES);
  }

  @Test
  void rendersOnlyAfterSignIn() throws Exception {
    for (String path :
        List.of(
            "/api/review",
            "/api/history",
            "/api/evidence",
            "/api/certificates",
            "/api/ca-file",
            "/api/certificate-draft",
            "/api/revocation-draft")) {
      assertThat(code(post(path, Map.of(), "other"))).isEqualTo("session");
    }
  }

  @Test
  void reviewsOnlyTheRequestsOwnDocument() throws Exception {
    String signed = request().jws().text();
    JsonNode review = post("/api/review", Map.of("request", signed, "content", encoded(DOCUMENT)));
    assertThat(review.get("items").findValuesAsText("text"))
        .contains("<script><U+202E>\n" + "y".repeat(100));
    assertThat(code(post("/api/review", Map.of("request", signed, "content", "AA"))))
        .isEqualTo("request:digest");
    assertThat(code(post("/api/review", Map.of("request", signed, "content", "?"))))
        .isEqualTo("call");
    assertThat(code(post("/api/review", List.of()))).isEqualTo("call");
  }

  @Test
  void saysWhetherAllOfTheMeaningCanBeShown() throws Exception {
    for (var one :
        Map.of("a line\n".repeat(500), true, "MZ\0", false, "Signature-Version: 1.0\r\n", false)
            .entrySet()) {
      byte[] content = TestMandates.content(one.getKey()).toByteArray();
      String signed =
          MADE.request(content, request().request().algorithm(), "any", Instant.now()).jws().text();
      JsonNode review =
          post(
              "/api/review",
              Map.of("request", signed, "content", encoded(content), "withKey", true));
      assertThat(review.get("shown").asBoolean()).isEqualTo(one.getValue());
      assertThat(review.get("needed").asText()).isEqualTo("nothing");
      assertThat(review.get("fingerprints")).hasSize(1);
    }
  }

  @Test
  void reviewsOneEntryOfABatch() throws Exception {
    Mandate batch = new TestMandates(MADE, Instant.now()).batch("a", "b");
    String signed = batch.parent().jws().text();
    String list = encoded(batch.content().toByteArray());
    JsonNode entry = post("/api/review", Map.of("request", signed, "content", list, "entry", 1));
    assertThat(entry.path("kind").asText()).isEqualTo("unseen");
    assertThat(code(post("/api/review", Map.of("request", signed, "content", list, "entry", 2))))
        .isEqualTo("call");
  }

  @Test
  void namesTheNotableEntriesOfTheLargestBatchInOneCall() throws Exception {
    List<Batch.Entry> entries = new ArrayList<>();
    String alg = request().request().alg();
    for (int slot = 0; slot < Batch.MAX_ENTRIES; slot++) {
      String text = (slot == 700 ? "\u202e" : "") + "line\n".repeat(90);
      Octets bytes = Octets.of(text.getBytes(UTF_8));
      entries.add(
          new Batch.Entry(
              "n".repeat(250) + slot,
              "document",
              alg,
              bytes.length(),
              bytes.sha256().hex(),
              bytes,
              null));
    }
    Mandate batch = new TestMandates(MADE, Instant.now()).of(Batch.PURPOSE, Batch.of(entries));
    assertThat(batch.content().length()).isGreaterThan(1_000_000);
    String list = encoded(batch.content().toByteArray());
    JsonNode review =
        post(
            "/api/review",
            Map.of("request", batch.parent().jws().text(), "content", list, "full", true));
    assertThat(review.path("notable")).extracting(JsonNode::asInt).containsExactly(700);
  }

  @Test
  void listsNewRecordsAndRefusesForgedOnes() throws Exception {
    Ring ring = MADE.freshRing();
    RingChange change = RingChange.of(ring);
    change.revoke(TestRing.VISITOR);
    String next = MADE.next(ring, change);
    RECORDS.add(next.substring(0, next.length() - 8) + "AAAAAAAA");
    try {
      assertThat(code(post("/api/history", Map.of()))).startsWith("ring-record");
    } finally {
      RECORDS.set(1, next);
    }
    JsonNode records = post("/api/history", Map.of()).get("records");
    assertThat(records.findValuesAsText("sequence")).containsExactly("1", "0");
    assertThat(records.at("/0/changes/0/text").asText()).contains("revoke", TestRing.VISITOR);
    assertThat(post("/api/history", Map.of("before", 1)).get("records")).hasSize(1);
  }

  @Test
  void checksEvidenceAloneAndAgainstADocument() throws Exception {
    SignedRequest request = request();
    String file = new String(TestEvidence.of(MADE, request, Instant.now()).octets(), UTF_8);
    JsonNode alone = post("/api/evidence", Map.of("evidence", "\uFEFF" + file.strip() + " \r\n"));
    assertThat(alone.at("/evidence/request").asText()).isEqualTo(request.id().hex());
    for (byte[] document : List.of(DOCUMENT, new byte[DOCUMENT.length])) {
      Map<String, String> digests = Map.of("SHA-256", Octets.of(document).sha256().hex());
      Object own = Map.of("size", document.length, "digests", digests);
      JsonNode answer = post("/api/evidence", Map.of("evidence", file, "document", own));
      assertThat(answer.get("good").asBoolean()).isEqualTo(document[0] != 0);
    }
    String signature = encoded(TestEvidence.signature(MADE, request).toByteArray());
    JsonNode released = post("/api/evidence", Map.of("evidence", file, "withSignature", true));
    assertThat(encoded(released.at("/signature/content").binaryValue())).isEqualTo(signature);
    for (String given : List.of(signature, "AAAA")) {
      JsonNode answer = post("/api/evidence", Map.of("evidence", file, "signature", given));
      assertThat(answer.get("good").asBoolean()).isEqualTo(given.equals(signature));
    }
    assertThat(post("/api/evidence", Map.of("evidence", "{")).get("good").asBoolean()).isFalse();
  }
}
