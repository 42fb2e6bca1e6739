package io.countersign.coordinator.http.internal.routes;

import static io.countersign.coordinator.http.internal.routes.ApiFixture.json;
import static io.countersign.protocol.testing.TestCrls.crl;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.internal.chain.ChainApproval;
import io.countersign.protocol.internal.chain.KeyChain;
import io.countersign.protocol.internal.inventory.FinishedSshCertificate;
import io.countersign.protocol.internal.ssh.SshCertificate;
import io.countersign.protocol.internal.ssh.SshEncoding;
import io.countersign.protocol.testing.TestChains;
import io.countersign.protocol.testing.TestCrls;
import io.countersign.protocol.testing.TestDelegation;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestPurposes;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.WireMessage;
import java.io.ByteArrayInputStream;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.interfaces.RSAPublicKey;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the CA database through the API, with a coordinator that really signs. */
class CaApiIT {
  private static final TestRing RING = TestRing.shared(2, 3, 2, 2);
  private static final String KEY = "/v1/keys/main";
  private static final PublicKey PUBLIC = RING.ring().key(TestRing.MAIN).orElseThrow().publicKey();
  private static final List<WireMessage> SENT = new CopyOnWriteArrayList<>();

  @TempDir private static Path folder;
  private static ApiFixture api;

  @BeforeAll
  static void start() throws Exception {
    TestPurposes.revise(RING, RING.ring(), false, "x509", "crl", "ssh");
    api = new ApiFixture(RING, new byte[0], folder, "agents-1", "agents-2", "agents-3");
    api.watch(SENT::add);
    assertThat(api.send(KEY + "/chain", "", "").statusCode()).isEqualTo(404);
    assertThat(approve(submit("x509", TestCrls.root(PUBLIC))).get("state").asText())
        .isEqualTo("signed");
  }

  @AfterAll
  static void end() throws Exception {
    api.end();
  }

  private static SignedRequest request(String purpose, byte[] content) {
    return TestPurposes.request(RING, TestRing.MAIN, purpose, "tbs", content, Instant.now());
  }

  private static HttpResponse<String> post(SignedRequest request, byte[] content) throws Exception {
    Object body = Map.of("request", request.jws().text(), "content", Octets.of(content));
    return api.send("/v1/requests", new String(Json.write(body), StandardCharsets.UTF_8), "");
  }

  private static SignedRequest submit(String purpose, byte[] content) throws Exception {
    SignedRequest request = request(purpose, content);
    assertThat(post(request, content).statusCode()).isEqualTo(202);
    return request;
  }

  /** Approves at two devices, and returns the request once it has ended. */
  private static JsonNode approve(SignedRequest request) throws Exception {
    String id = request.id().hex();
    for (String agent : List.of("agent-1-1", "agent-1-2", "agent-2-1", "agent-2-2")) {
      json(api.call(agent, "/v1/inbox/" + id + "/approval", api.approval(agent, request)));
    }
    return json(api.send("/v1/requests/" + id + "?wait=30", "", ""));
  }

  private static JsonNode get(String path) throws Exception {
    return json(api.send(KEY + path, "", ""));
  }

  private static CertificateFactory x509() throws Exception {
    return CertificateFactory.getInstance("X.509");
  }

  @Test
  void listsTheRootAndTakesItAsTheChain() throws Exception {
    JsonNode root = get("/certificates/1").get("certificate");

    x509().generateCertificate(new ByteArrayInputStream(root.binaryValue())).verify(PUBLIC);
    assertThat(get("/chain").at("/chain/0")).isEqualTo(root);
    assertThat(get("/certificates?limit=1").at("/certificates/0/certificate")).isEqualTo(root);
    assertThat(api.send(KEY + "/certificates/ff", "", "").statusCode()).isEqualTo(404);
    assertThat(api.send(KEY + "/certificates/xyz", "", "").statusCode()).isEqualTo(400);
    assertThat(api.send(KEY + "/certificates?limit=501", "", "").statusCode()).isEqualTo(400);
    assertThat(api.send(KEY + "/certificates?after=../x", "", "").statusCode()).isEqualTo(400);
  }

  @Test
  void anSshCertificateIsKeptAndFound() throws Exception {
    Octets key = Octets.of(SshEncoding.key(PUBLIC));
    long now = Instant.now().getEpochSecond();
    SshCertificate fields =
        new SshCertificate(
            Octets.of(new byte[32]),
            key,
            255,
            false,
            "a desk+1",
            List.of("ada"),
            now,
            now + 600,
            Map.of(),
            Map.of(),
            key);
    assertThat(approve(submit("ssh", fields.encode())).get("state").asText()).isEqualTo("signed");

    String ssh = "/inventory?type=ssh&";
    for (String query :
        List.of(
            "name=ada",
            "keyId=a%20desk%2B1",
            "serial=1,ff",
            "subjectKey=" + key.sha256().hex(),
            "expiresAfter=" + (now + 600))) {
      byte[] found = get(ssh + query).at("/certificates/0/certificate").binaryValue();
      assertThat(found).as(query).startsWith(fields.encode());
      assertThat(FinishedSshCertificate.read(Octets.of(found)).isBy(PUBLIC)).isTrue();
    }
    for (String query : List.of("name=Ada", "keyId=ada", "expiresBefore=" + (now + 600))) {
      assertThat(get(ssh + query).get("certificates")).as(query).isEmpty();
    }
    assertThat(get("/inventory?name=ada").get("certificates")).isEmpty();
    for (String query : List.of("type=pgp", "serial=1,", "subjectKey=ab", "expiresAfter=soon")) {
      assertThat(api.send(KEY + "/inventory?" + query, "", "").statusCode()).isEqualTo(400);
    }
  }

  private static List<String> metrics() throws Exception {
    return api.send("/v1/metrics", "", "").body().lines().toList();
  }

  @Test
  void aDamagedDatabaseCostsOnlyItsOwnMetrics() throws Exception {
    String end = "countersign_ca_not_after_seconds{key=\"main\"} 3.786912E9";
    String approvers = "countersign_key_approver_margin{device=\"device-1\",key=\"main\"} 0.0";
    assertThat(metrics()).contains("countersign_ca_database_up 1.0", end, approvers);

    Path chain = folder.resolve("ca/" + Ring.serial((RSAPublicKey) PUBLIC) + "/chain");
    byte[] whole = Files.readAllBytes(chain);
    Files.write(chain, new byte[1]);
    try {
      assertThat(metrics())
          .contains("countersign_ca_database_up 0.0", approvers)
          .doesNotContain(end);
    } finally {
      Files.write(chain, whole);
    }
  }

  @Test
  void aConsoleSeesTheEndOfTheChainAndReadsTheDatabase() throws Exception {
    Ring ring = RING.ring();
    TestPeople people = new TestPeople(RING);
    RingChange served =
        new TestDelegation(people, ring)
            .addServed(RingChange.of(ring), "ada", "agents-3", List.of("device-3"));
    String record = people.signed(TestPeople.draft(ring, served));
    json(api.send("/v1/records", "{\"record\": \"" + record + "\"}", ""));

    JsonNode expiries = json(api.sendAs("agents-3", "GET", "/v1/overview/expiries", ""));

    assertThat(expiries.get("expiries"))
        .filteredOn(row -> row.get("kind").asText().equals("ca"))
        .extracting(row ->
            row.get("name").asText() + " " + Instant.ofEpochSecond(row.get("notAfter").asLong()))
        .containsExactly("main 2090-01-01T00:00:00Z");

    for (String part : List.of("chain", "inventory?type=ssh")) {
      assertThat(json(api.sendAs("agents-3", "GET", "/v1/overview/keys/main/" + part, "")))
          .isEqualTo(json(api.sendAs(TestRing.REQUESTER, "GET", "/v1/keys/main/" + part, "")));
    }
    assertThat(api.sendAs("agents-3", "POST", "/v1/overview/keys/main/chain", "{}").statusCode())
        .isEqualTo(405);
  }

  @Test
  void ofTwoWaitingRevocationsTheLaterIsRefusedBeforeAnyDeviceHearsOfIt() throws Exception {
    SignedRequest first = submit("crl", crl(1, 10));
    SignedRequest second = submit("crl", crl(2, 11));

    assertThat(approve(first).get("state").asText()).isEqualTo("signed");
    assertThat(approve(second).get("reason").asText()).startsWith("ca:crl-order");
    assertThat(SENT)
        .noneMatch(m -> m instanceof DeviceProtocol.Prepare p && p.request().equals(second.id()));
    byte[] newest = get("/crl").get("crl").binaryValue();
    X509CRL read = (X509CRL) x509().generateCRL(new ByteArrayInputStream(newest));
    read.verify(PUBLIC);
    assertThat(read.getTBSCertList()).isEqualTo(crl(1, 10));
    assertThat(metrics())
        .contains(
            "countersign_crl_this_update_seconds{key=\"main\"} "
                + (double) read.getThisUpdate().toInstant().getEpochSecond());

    HttpResponse<String> late = post(request("crl", crl(2, 11)), crl(2, 11));
    assertThat(late.statusCode()).isEqualTo(422);
    assertThat(late.body()).contains("ca:crl-order");
    assertThat(post(second, crl(2, 11)).statusCode()).as("a known request").isEqualTo(200);
  }

  @Test
  void onlyANewerApprovalReplacesTheChain() throws Exception {
    Octets root = Octets.of(get("/certificates/1").get("certificate").binaryValue());
    KeyChain alone = new KeyChain(List.of(root));
    List<Octets> twice = List.of(root, root);
    KeyChain approved = signedByTheRing(ChainApproval.of(5, twice));

    assertThat(api.send("/v1/keys/swa/chain", body(alone), "").body()).contains("ca:chain");
    assertUnapproved(new KeyChain(twice));
    json(api.send(KEY + "/chain", body(approved), ""));
    assertThat(get("/chain").get("approval").asText()).isEqualTo(approved.approval().orElseThrow());
    assertUnapproved(alone);
    assertUnapproved(new KeyChain(List.of(root), approved.approval()));
    assertUnapproved(TestChains.approved(RING, 4, List.of(root)));
    json(api.send(KEY + "/chain", body(TestChains.approved(RING, 6, List.of(root))), ""));
    assertUnapproved(approved);
    assertThat(get("/chain").get("chain")).hasSize(1);
    assertThat(get("/former-chain").get("chain")).hasSize(2);
    assertThat(get("/former-chain?back=2").get("chain")).hasSize(1);
    assertThat(api.send(KEY + "/former-chain?back=8", "", "").statusCode()).isEqualTo(404);
    assertThat(api.send(KEY + "/former-chain?back=0", "", "").statusCode()).isEqualTo(400);
    try (Stream<Path> files = Files.list(folder.resolve("log"))) {
      StringBuilder log = new StringBuilder();
      for (Path file : files.filter(f -> !f.endsWith("log.lock")).toList()) {
        log.append(Files.readString(file));
      }
      assertThat(log.toString().lines()).filteredOn(l -> l.contains("chain-imported")).hasSize(2);
    }
  }

  private static KeyChain signedByTheRing(ChainApproval approval) throws Exception {
    Jws.Unsigned input = approval.unsigned(PUBLIC);
    String name = ChainApproval.title(TestRing.MAIN);
    SignedRequest request =
        TestPurposes.request(RING, TestRing.MAIN, "admin", name, input.octets(), Instant.now());
    assertThat(post(request, input.octets()).statusCode()).isEqualTo(202);
    byte[] signature = approve(request).get("signature").binaryValue();
    return new KeyChain(approval.chain(), Optional.of(input.with(signature).text()));
  }

  private static void assertUnapproved(KeyChain chain) throws Exception {
    JsonNode before = get("/chain");
    assertThat(api.send(KEY + "/chain", body(chain), "").body()).contains("ca:unapproved");
    assertThat(get("/chain")).isEqualTo(before);
  }

  private static String body(KeyChain chain) {
    return new String(Json.write(chain.body()), StandardCharsets.UTF_8);
  }

  @Test
  void theSignatureWaitsUntilItsCertificateIsStored() throws Exception {
    String issued = Ring.serial((RSAPublicKey) PUBLIC) + "issued";
    Path obstacle = Files.createDirectories(folder.resolve("ca/" + issued + "/7.new/obstacle"));
    SignedRequest request = submit("x509", TestCrls.leaf(7, PUBLIC, "2090-01-01T00:00:00Z"));
    FutureTask<JsonNode> ended = new FutureTask<>(() -> approve(request));
    new Thread(ended).start();

    assertThatThrownBy(() -> ended.get(1, TimeUnit.SECONDS)).isInstanceOf(TimeoutException.class);
    Files.delete(obstacle);
    assertThat(ended.get(40, TimeUnit.SECONDS).get("state").asText()).isEqualTo("signed");
    assertThat(get("/certificates/7").get("request").asText()).isEqualTo(request.id().hex());
  }

  @Test
  void onlyACrlMayExceedTheLimitOfABody() throws Exception {
    byte[] large = new byte[2 * 1024 * 1024];

    assertThat(post(request("x509", large), large).statusCode()).isEqualTo(413);
    assertThat(post(request("crl", large), large).body()).contains("must be a TBSCertList");
  }
}
