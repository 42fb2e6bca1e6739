package io.countersign.coordinator.http.internal.routes;

import static io.countersign.coordinator.http.internal.routes.ApiFixture.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.InputFormat;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.countersign.coordinator.MandateSamples;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Dissent;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.KeyRevision;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.internal.backup.CopyEntries;
import io.countersign.protocol.internal.backup.CopyReceipt;
import io.countersign.protocol.internal.chain.KeyChain;
import io.countersign.protocol.internal.pause.SignedPause;
import io.countersign.protocol.internal.rehearsal.CardProof;
import io.countersign.protocol.internal.rehearsal.Question;
import io.countersign.protocol.internal.sealed.SealedSender;
import io.countersign.protocol.testing.TestChains;
import io.countersign.protocol.testing.TestCrls;
import io.countersign.protocol.testing.TestDelegation;
import io.countersign.protocol.testing.TestLimits;
import io.countersign.protocol.testing.TestPauses;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestPurposes;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.wire.HeadStatement;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.PublicKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the served OpenAPI document against the API's behaviour. */
class ApiDescriptionIT {
  private static final TestRing RING = TestRing.shared(2, 3, 2, 2);
  private static final byte[] DOCUMENT = "A manifest.".getBytes(StandardCharsets.UTF_8);
  private static final String TOKEN = "countersign_" + "t".repeat(43);
  private static final String ADA = "agent-1-1";
  private static final String BORIS = "agent-1-2";
  private static final SchemaRegistry SCHEMAS =
      SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12);

  private static ApiFixture api;
  private static JsonNode description;

  /** One operation of the document. */
  private record Operation(String method, String path, JsonNode described) {}

  @FunctionalInterface
  private interface Call {
    HttpResponse<String> send() throws Exception;
  }

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    api = new ApiFixture(RING, DOCUMENT, folder, "agents-1", "agents-3");
    description = json(api.send("/v1/openapi.json", "", ""));
  }

  @AfterAll
  static void end() throws Exception {
    api.end();
  }

  @Test
  void aChallengeEchoesALargeHeader() throws Exception {
    String large = "x".repeat(6000);
    HttpRequest call =
        HttpRequest.newBuilder(api.send("/v1/challenge", "", "").uri())
            .header("Countersign-Echo", large)
            .build();
    assertThat(
            HttpClient.newBuilder()
                .sslContext(RING.tls(TestRing.REQUESTER))
                .build()
                .send(call, HttpResponse.BodyHandlers.discarding())
                .headers()
                .firstValue("Countersign-Echo"))
        .hasValue(large);
  }

  @Test
  void everyOperationAnswersAsItIsDescribed() throws Exception {
    SignedRequest request = api.request();
    String shown = "/v1/requests/" + request.id().hex();
    String entry = "/v1/inbox/" + request.id().hex();
    SignedRequest refused = api.submit();
    SignedRequest cancelled = api.submit();
    String record = RING.next(RING.ring(), RingChange.of(RING.ring()).revoke(TestRing.VISITOR));
    Map<String, Call> calls = new LinkedHashMap<>();
    calls.put("submit", () -> api.send("/v1/requests", api.body(request), ""));
    calls.put("listRequests", () -> api.send("/v1/requests", "", ""));
    calls.put("challenge", () -> api.send("/v1/challenge", "", ""));
    calls.put("oidcKeys", () -> api.send("/v1/oidc-keys", "", ""));
    calls.put("revokedServices", () -> api.send("/v1/revoked-services", "", ""));
    calls.put("inbox", () -> api.call(ADA, "/v1/inbox", ""));
    calls.put("showToAgent", () -> api.call(ADA, entry, ""));
    calls.put("content", () -> api.call(ADA, entry + "/content", ""));
    calls.put("approve", () -> api.call(ADA, entry + "/approval", api.approval(ADA, request)));
    calls.put(
        "dissent",
        () ->
            api.call(
                ADA,
                "/v1/inbox/" + refused.id().hex() + "/dissent",
                api.dissent(ADA, refused, Dissent.REFUSE)));
    calls.put(
        "showRequest",
        () -> {
          api.call(BORIS, entry + "/approval", api.approval(BORIS, request));
          return api.send(shown + "?wait=30", "", "");
        });
    calls.put("signedRequest", () -> api.send(shown + "/request", "", ""));
    calls.put("events", () -> api.send(shown + "/events", "", ""));
    calls.put(
        "cancel", () -> api.send("/v1/requests/" + cancelled.id().hex() + "/cancel", "{}", ""));
    MandateSamples samples = new MandateSamples(RING, Instant.now());
    Mandate grant = samples.grant(1);
    api.send("/v1/requests", MandateSamples.body(grant.parent(), grant.content(), Map.of()), "");
    String end = "{\"statement\": \"" + samples.end(grant) + "\"}";
    String part = "/v1/inbox/" + api.submitPart("a", 1, "").id().hex();
    calls.put("showReleaseToAgent", () -> api.call(ADA, part + "/release", ""));
    calls.put("listGrants", () -> api.send("/v1/requests/grants", "", ""));
    calls.put(
        "endMandate",
        () -> api.send("/v1/requests/" + grant.parent().id().hex() + "/end", end, ""));
    calls.put("signature", () -> api.send(shown + "/signature", "", ""));
    calls.put("evidence", () -> api.send(shown + "/evidence", "", ""));
    calls.put("showKey", () -> api.send("/v1/keys/main", "", ""));
    calls.put("publicKey", () -> api.send("/v1/keys/main/public.pem", "", ""));
    calls.put("certificates", () -> api.send("/v1/certificates", "", ""));
    calls.put("formats", () -> api.send("/v1/formats", "", ""));
    calls.put("status", () -> api.send("/v1/status", "", ""));
    calls.put("custody", () -> api.send("/v1/custody", "", ""));
    Question question = new CardProof(RING.ring(), ADA, Octets.EMPTY).question();
    String answer = new String(Json.write(question.unproved("failed", "")), StandardCharsets.UTF_8);
    calls.put(
        "rehearse",
        () ->
            api.send(
                "/v1/rehearsal", new String(Json.write(question), StandardCharsets.UTF_8), ""));
    calls.put("rehearsals", () -> api.call(ADA, "/v1/inbox/rehearsal", ""));
    calls.put("answerRehearsal", () -> api.call(ADA, "/v1/inbox/rehearsal", answer));
    String noHead = new String(Json.write(HeadStatement.NONE), StandardCharsets.UTF_8);
    calls.put("reportLogHead", () -> api.send("/v1/log-head", noHead, ""));
    calls.put("locks", () -> api.send("/v1/locks", "", ""));
    calls.put("metrics", () -> api.send("/v1/metrics", "", ""));
    calls.put("signs", () -> api.send("/v1/signs", "", ""));
    calls.put("coordinators", () -> api.send("/v1/coordinators", "", ""));
    calls.put("database", () -> api.send("/v1/database", "", ""));
    calls.put("oversight", () -> api.send("/v1/oversight", "", ""));
    calls.put("archiving", () -> api.send("/v1/archiving", "", ""));
    calls.put("health", () -> api.send("/v1/health", "", ""));
    calls.put("description", () -> api.send("/v1/openapi.json", "", ""));
    calls.put("takeRecord", () -> api.send("/v1/records", "{\"record\": \"" + record + "\"}", ""));
    calls.put("makeToken", () -> api.send("/v1/tokens", newToken(), ""));
    calls.put("listTokens", () -> api.send("/v1/tokens", "", ""));
    calls.put("endToken", () -> api.send("/v1/tokens/ci/end", "{}", ""));
    calls.put("recordProgress", () -> api.send("/v1/records/progress", "", ""));
    calls.put("showRecord", () -> api.send("/v1/records/1", "", ""));
    calls.put(
        "listIssued",
        () -> {
          TestPurposes.revise(RING, RING.ring(), false, "document", "x509", "crl");
          return signedAsCa("x509", TestCrls.root(key()), "certificates");
        });
    calls.put("searchIssued", () -> api.send("/v1/keys/main/inventory?name=Test%20CA", "", ""));
    calls.put("showIssued", () -> api.send("/v1/keys/main/certificates/1", "", ""));
    calls.put("showCrl", () -> signedAsCa("crl", TestCrls.crl(1, 5), "crl"));
    calls.put("compareRevocations", () -> api.send("/v1/keys/main/revocations", "", ""));
    calls.put("showCrlToAgent", () -> api.call(ADA, entry + "/crl", ""));
    calls.put("showRevokedToAgent", () -> api.call(ADA, entry + "/revoked", ""));
    api.readOpenPgp(1);
    calls.put(
        "storeOpenPgp",
        () ->
            api.send(
                "/v1/keys/main/openpgp", "{\"certificate\": \"AAAA\", \"replace\": false}", ""));
    calls.put(
        "offerOpenPgp",
        () ->
            api.send(
                "/v1/keys/main/openpgp-offer", "{\"primary\": \"" + "A".repeat(40) + "\"}", ""));
    calls.put("showOpenPgp", () -> api.send("/v1/keys/main/openpgp", "", ""));
    calls.put("openPgpKeys", () -> api.send("/v1/openpgp", "", ""));
    calls.put("showChain", () -> api.send("/v1/keys/main/chain", "", ""));
    calls.put(
        "importChain",
        () -> api.send("/v1/keys/main/chain", api.send("/v1/keys/main/chain", "", "").body(), ""));
    calls.put(
        "showFormerChain",
        () -> {
          Octets root =
              Octets.of(json(api.send("/v1/keys/main/chain", "", "")).at("/chain/0").binaryValue());
          KeyChain twice = TestChains.approved(RING, 1, List.of(root, root));
          json(
              api.send(
                  "/v1/keys/main/chain",
                  new String(Json.write(twice.body()), StandardCharsets.UTF_8),
                  ""));
          return api.send("/v1/keys/main/former-chain", "", "");
        });
    TestPeople people = new TestPeople(RING);
    TestDelegation delegation = new TestDelegation(people, RING.ring());
    Supplier<String> certificate =
        () -> delegation.plain("ada", "bo", Instant.ofEpochSecond(request.request().notAfter()));
    calls.put(
        "delegate",
        () -> {
          people.take(RING.ring(), people.handOver(RING.ring(), "ada", "bo", "cy"));
          return api.call(people, "ada", "/v1/inbox/delegations", certificate.get());
        });
    calls.put("ownDelegations", () -> api.call(people, "bo", "/v1/inbox/delegations", ""));
    calls.put(
        "revokeDelegation",
        () ->
            api.call(
                people,
                "ada",
                "/v1/inbox/delegations/revocation",
                delegation.revocation(certificate.get())));
    calls.put("delegations", () -> api.send("/v1/delegations", "", ""));
    Octets text = Octets.of(DOCUMENT);
    String attachment = new String(Json.write(Map.of("content", text)), StandardCharsets.UTF_8);
    calls.put("backupReceipts", () -> api.send("/v1/backup-receipts", "", ""));
    calls.put("storeBackupReceipt", () -> deliverReceipt(people));
    calls.put("storeAttachment", () -> api.send("/v1/attachments", attachment, ""));
    calls.put("showAttachment", () -> api.send("/v1/attachments/" + text.sha256().hex(), "", ""));
    calls.put(
        "sealed",
        () -> {
          try (SealedSender sender = api.sealer()) {
            HttpClient bare =
                HttpClient.newBuilder().sslContext(HttpApiIT.withoutCertificate(RING)).build();
            byte[] call =
                sender.seal(io.countersign.protocol.internal.sealed.Call.get("/v1/challenge", ""));
            return api.postSealed(bare, call, HttpResponse.BodyHandlers.ofString());
          }
        });
    calls.put(
        "overview",
        () -> {
          people.take(
              RING.ring(),
              delegation.addServed(
                  RingChange.of(RING.ring()), "di", "agents-1", List.of("device-1")));
          return overview("");
        });
    calls.put("overviewRequests", () -> overview("/requests"));
    calls.put("timeline", () -> overview("/requests/" + request.id().hex()));
    calls.put("requestHistory", () -> api.send("/v1/requests/history", "", ""));
    calls.put("usedFormats", () -> api.send("/v1/requests/formats", "", ""));
    calls.put("inboxHistory", () -> api.call(people, "bo", "/v1/inbox/history", ""));
    calls.put("overviewHistory", () -> overview("/history"));
    calls.put("endedRequest", () -> overview("/history/" + request.id().hex()));
    calls.put("endedEvidence", () -> overview("/history/" + request.id().hex() + "/evidence"));
    String excerpt = "/device-log?device=device-1&nonce=" + "0".repeat(32);
    calls.put("requestDeviceLog", () -> api.send("/v1/requests" + excerpt, "", ""));
    calls.put("inboxDeviceLog", () -> api.call(people, "bo", "/v1/inbox" + excerpt, ""));
    calls.put(
        "inboxEvidence",
        () -> api.call(people, "bo", "/v1/inbox/history/" + request.id().hex() + "/evidence", ""));
    calls.put("activity", () -> overview("/activity"));
    calls.put("protections", () -> overview("/protections"));
    calls.put("expiries", () -> overview("/expiries"));
    calls.put("overviewOfAuthority", () -> overview("/keys/main/chain"));
    SignedRequest byCard = api.request();
    String own = "/v1/inbox/own/" + TestRing.REQUESTER;
    calls.put(
        "submitOwn",
        () -> {
          people.takeInVersion4(RING.ring(), TestPeople.link(RING.ring(), "di"));
          assertThat(api.call(people, "bo", own, "").body()).contains("request:rights");
          assertThat(api.call(people, "di", own + "/" + request.id().hex(), "").body())
              .contains("not made in the console");
          String signed = people.request(RING.ring(), "di", byCard.request()).jws().text();
          assertThat(api.call(people, "di", own, signed + " ?").statusCode()).isEqualTo(400);
          return api.call(
              people, "di", own, signed + " " + Base64.getEncoder().encodeToString(DOCUMENT));
        });
    calls.put("listOwn", () -> api.call(people, "di", own, ""));
    calls.put("showOwn", () -> api.call(people, "di", own + "/" + byCard.id().hex(), ""));
    calls.put(
        "cancelOwn",
        () -> api.call(people, "di", own + "/" + byCard.id().hex() + "/cancel", "cancel"));

    calls.put(
        "showValidators",
        () -> {
          KeyRevision revision =
              KeyRevision.of(
                  RING.ring().key(TestRing.MAIN).orElseThrow(),
                  Purposes.of(List.of("x509", "crl")),
                  false);
          people.takeInVersion4(
              RING.ring(),
              RingChange.of(RING.ring())
                  .reviseKey(
                      revision,
                      TestPurposes.sign(
                          RING.dealing(TestRing.MAIN),
                          SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256,
                          revision.unsigned())));
          people.takeInVersion4(
              RING.ring(),
              RingChange.of(RING.ring())
                  .policy(policy ->
                      policy.with(
                          TestLimits.limits(
                              "+dns:test +url:http://pki.test acme=server max-lifetime=9d max-crl-validity=1d"))));
          return api.send("/v1/keys/main/validation", "", "");
        });
    calls.put(
        "askValidators",
        () -> api.send("/v1/keys/main/validation", "{\"question\": \"e30=\"}", ""));

    TestPauses pauses = new TestPauses(people, RING.ring(), Instant.now());
    List<SignedPause> paused = new ArrayList<>();
    calls.put(
        "pause",
        () -> {
          people.upgrade(RING.ring(), 6);
          paused.add(pauses.ofKey("ada"));
          return api.call(people, "ada", "/v1/inbox/pauses", paused.get(0).text());
        });
    calls.put("pauses", () -> api.send("/v1/pauses", "", ""));
    calls.put("heldRequests", () -> api.call(people, "bo", "/v1/inbox/pauses/requests", ""));
    calls.put("showPausesToAgent", () -> api.call(people, "bo", "/v1/inbox/pauses", ""));
    calls.put(
        "resume",
        () -> {
          api.call(people, "ada", "/v1/inbox/pauses/resume", pauses.resume("ada", paused.get(0)));
          return api.call(
              people, "bo", "/v1/inbox/pauses/resume", pauses.resume("bo", paused.get(0)));
        });

    Map<String, Operation> operations = operations();
    assertThat(calls.keySet()).containsExactlyInAnyOrderElementsOf(operations.keySet());
    for (Map.Entry<String, Call> call : calls.entrySet()) {
      HttpResponse<String> response = call.getValue().send();
      JsonNode responses = operations.get(call.getKey()).described().get("responses");
      JsonNode wanted = responses.path(Integer.toString(response.statusCode()));
      assertThat(wanted.isMissingNode())
          .as("%s answers %d %s", call.getKey(), response.statusCode(), response.body())
          .isFalse();
      requireDescribed(call.getKey(), response, wanted);
    }
    assertValid("submit", body("submit"), api.body(request));
    assertValid("makeToken", body("makeToken"), newToken());
  }

  private static HttpResponse<String> overview(String path) throws Exception {
    return api.sendAs("agents-1", "GET", "/v1/overview" + path, "");
  }

  private static PublicKey key() {
    return RING.ring().key(TestRing.MAIN).orElseThrow().publicKey();
  }

  /** Has the key sign a certificate or CRL, and then reads a part of its CA database. */
  private static HttpResponse<String> signedAsCa(String purpose, byte[] content, String part)
      throws Exception {
    SignedRequest request =
        TestPurposes.request(RING, TestRing.MAIN, purpose, "tbs", content, Instant.now());
    Map<String, Object> body =
        Map.of(
            "request", request.jws().text(),
            "content", Octets.of(content),
            "approvals", List.of(api.approval(ADA, request), api.approval(BORIS, request)));
    json(
        api.send("/v1/requests?wait=30", new String(Json.write(body), StandardCharsets.UTF_8), ""));
    return api.send("/v1/keys/main/" + part, "", "");
  }

  private static String newToken() {
    String hash = Octets.of(TOKEN.getBytes(StandardCharsets.US_ASCII)).sha256().hex();
    return "{\"name\": \"ci\", \"sha256\": \"%s\", \"may\": \"submit\", \"days\": 2}"
        .formatted(hash);
  }

  /** Each operation accepts an access token exactly if the document says so. */
  @Test
  void aTokenIsEnoughForWhatIsDescribedSo() throws Exception {
    assertThat(api.send("/v1/tokens", newToken(), "").statusCode()).isEqualTo(200);
    for (Operation operation : operations().values()) {
      JsonNode own = operation.described().path("security");
      boolean enough = own.isMissingNode() || own.findValue("token") != null;
      String target =
          operation
              .path()
              .replace("{id}", "0".repeat(64))
              .replace("{name}", "main")
              .replace("{serial}", "1")
              .replace("{part}", "chain")
              .replace("{sha256}", "0".repeat(64))
              .replace("{n}", "999");

      HttpResponse<String> response =
          api.stranger(operation.method().toUpperCase(Locale.ROOT), target, "{}", TOKEN);

      boolean refused = response.statusCode() == 403;
      assertThat(refused).as(target).isEqualTo(!enough);
      assertThat(refused && !response.body().contains("not-for-tokens")).as(target).isFalse();
      assertThat(response.statusCode()).as(target).isNotEqualTo(401);
    }
    json(api.send("/v1/tokens/ci/end", "{}", ""));
  }

  @Test
  void whateverIsNotWantedIsAnsweredWithTheProblemDescribed() throws Exception {
    JsonNode problem = description.at("/components/responses/Problem");
    for (Operation operation : operations().values()) {
      String target =
          operation
              .path()
              .replace("{id}", "0".repeat(64))
              .replace("{name}", "none")
              .replace("{serial}", "1")
              .replace("{part}", "chain")
              .replace("{sha256}", "0".repeat(64))
              .replace("{n}", "999");
      HttpResponse<String> response =
          operation.method().equals("post")
              ? api.send(target, "{", "")
              : api.send("DELETE", target, "", "");

      assertThat(response.statusCode()).as(target).isBetween(400, 499);
      requireDescribed(operation.method() + " " + target, response, problem);
    }
  }

  /** Delivers one as a site's host does, without a certificate. */
  private static HttpResponse<String> deliverReceipt(TestPeople people) throws Exception {
    Ring ring = RING.ring();
    List<Custody.Custodian> cards =
        ring.policy().people().stream()
            .map(one ->
                new Custody.Custodian(
                    one.name(), Enrolment.verified(one.enrolment()).agreementKey()))
            .toList();
    Custody.Copy copy =
        CopyEntries.draft(
            ring, ring.party("device-1").orElseThrow(), Custody.Copy.BACKUP, 2, cards);
    people.take(ring, RingChange.of(ring).custody(custody -> custody.with(copy)));
    String receipt =
        CopyReceipt.sign(
            ring, copy.id(), "f", "device-1", RING.identity("device-1"), Instant.EPOCH);
    HttpClient bare =
        HttpClient.newBuilder().sslContext(HttpApiIT.withoutCertificate(RING)).build();
    HttpResponse<String> answer =
        api.send(bare, "POST", "/v1/backup-receipts?receipt=" + receipt, "", "");
    assertThat(api.send("/v1/backup-receipts", "", "").body()).as(answer.body()).contains(receipt);
    return answer;
  }

  private static void requireDescribed(
      String what, HttpResponse<String> response, JsonNode wanted) {
    String type = response.headers().firstValue("Content-Type").orElse("");
    String described = wanted.get("content").fieldNames().next();
    assertThat(type).as(what).startsWith(described);
    for (Map.Entry<String, JsonNode> header : wanted.path("headers").properties()) {
      if (header.getValue().path("required").asBoolean()) {
        assertThat(response.headers().firstValue(header.getKey())).as(what).isPresent();
      }
    }
    if (described.endsWith("json")) {
      assertValid(what, wanted.get("content").get(described).get("schema"), response.body());
    }
  }

  private static void assertValid(String what, JsonNode schema, String body) {
    ObjectNode whole = JsonNodeFactory.instance.objectNode();
    whole.set("components", description.get("components"));
    whole.setAll((ObjectNode) schema);
    assertThat(SCHEMAS.getSchema(whole.toString()).validate(body, InputFormat.JSON))
        .as(what)
        .isEmpty();
  }

  private static JsonNode body(String operation) {
    return operations()
        .get(operation)
        .described()
        .at("/requestBody/content/application~1json/schema");
  }

  private static Map<String, Operation> operations() {
    Map<String, Operation> all = new LinkedHashMap<>();
    for (Map.Entry<String, JsonNode> path : description.get("paths").properties()) {
      for (Map.Entry<String, JsonNode> one : path.getValue().properties()) {
        all.put(
            one.getValue().get("operationId").asText(),
            new Operation(one.getKey(), path.getKey(), one.getValue()));
      }
    }
    return all;
  }
}
