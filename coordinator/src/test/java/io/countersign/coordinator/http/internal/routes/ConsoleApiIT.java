package io.countersign.coordinator.http.internal.routes;

import static io.countersign.coordinator.http.internal.routes.ApiFixture.json;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.countersign.coordinator.internal.history.HistoryEntry;
import io.countersign.protocol.evidence.Dissent;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.SignedDissent;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.internal.sealed.Answer;
import io.countersign.protocol.internal.sealed.Call;
import io.countersign.protocol.internal.sealed.SealedSender;
import io.countersign.protocol.internal.subject.NamedFile;
import io.countersign.protocol.offline.EvidenceCheck;
import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.protocol.testing.TestDelegation;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what a web console uses: sealed calls, long polls of the inbox, and the overview. */
class ConsoleApiIT {
  private static final TestRing MADE = TestRing.shared(2, 3, 2, 2);
  private static final Ring RING = MADE.ring();
  private static final TestPeople PEOPLE = new TestPeople(MADE);
  private static final List<String> DEVICES = List.of("device-1", "device-2", "device-3");

  private static ApiFixture api;
  private static HttpClient bare;
  private static HttpClient node;
  private static SealedSender sender;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    api = new ApiFixture(MADE, new byte[] {1, 2, 3}, folder);
    bare = HttpClient.newBuilder().sslContext(HttpApiIT.withoutCertificate(MADE)).build();
    node = HttpClient.newBuilder().sslContext(MADE.tls("agents-1")).build();
    sender = api.sealer();
    take(
        new TestDelegation(PEOPLE, RING)
            .addServed(PEOPLE.handOver(RING, "bo", "cy", "di"), "ada", "agents-1", DEVICES));
  }

  @AfterAll
  static void end() throws Exception {
    sender.close();
    api.end();
  }

  @Test
  void sealedApprovalsSignAndShowInTheOverview() throws Exception {
    SignedRequest request = api.submit();
    String id = request.id().hex();
    assertThat(call("ada", "/v1/inbox/" + id + "/content", "").body())
        .isEqualTo(Octets.ofHex("010203"));
    for (String name : List.of("ada", "bo")) {
      StringJoiner approvals = new StringJoiner(" ");
      DEVICES.forEach(
          device -> approvals.add(PEOPLE.approve(RING, name, device, request, "").jws().text()));
      ok(call(name, "/v1/inbox/" + id + "/approval", approvals.toString()));
    }
    JsonNode view = ok(call("ada", "/v1/inbox/" + id + "?wait=30", "")).get("view");

    JsonNode course = overview("/requests/" + id);
    JsonNode timeline = course.get("timeline");
    assertThat(course.at("/view/signature").asText()).isEmpty();
    assertThat(timeline.findValuesAsText("what"))
        .containsExactly("accepted", "approved", "approved", "attempt", "signed");
    assertThat(timeline.findValuesAsText("who")).startsWith(TestRing.REQUESTER, "ada", "bo");
    assertThat(timeline.at("/1/devices")).hasSize(3);
    assertThat(timeline.at("/4/devices")).hasSize(2).isEqualTo(view.get("signers"));
    assertThat(overview("/activity?step=3600").findValuesAsText("signed")).contains("1");

    JsonNode entry = overview("/history?approver=bo&state=signed&text=" + id).at("/requests/0");
    assertThat(entry.get("approvals").findValuesAsText("name")).containsExactly("ada", "bo");
    String hash =
        EvidenceCheck.report(
                EvidenceFile.parse(
                    call("ada", "/v1/inbox/history/" + id + "/evidence", "").body().toByteArray()),
                RING.genesis())
            .findings()
            .signature()
            .octets()
            .sha256()
            .hex();
    assertThat(overview("/history?text=" + hash).findValuesAsText("id")).contains(id);
    assertThat(overview("/history/" + id).get("timeline")).isEqualTo(timeline);
    assertThat(overview("/history/" + id + "/evidence").get("evidence").asText())
        .isEqualTo(api.send("/v1/requests/" + id + "/evidence", "", "").body())
        .isEqualTo(text(call("ada", "/v1/inbox/history/" + id + "/evidence", "")));
    assertThat(text(call("cy", "/v1/inbox/history/" + id + "/evidence?for=ada", "")))
        .doesNotContain("countersign-evidence");
  }

  @Test
  void aNameThatTheRingNeverHadIsNotAnsweredWithAnEmptyList() throws Exception {
    for (String filter : List.of("key", "requester", "approver")) {
      var answer = api.send("/v1/requests/history?" + filter + "=pakages", "", "");
      assertThat(answer.statusCode()).isEqualTo(400);
      assertThat(answer.body()).contains("never had the " + filter + " 'pakages'");
    }
  }

  @Test
  void eachCallerSearchesOnlyWhatTheyMaySee() throws Exception {
    String id = api.submit().id().hex();
    String search = "/history?state=open&text=DOCUMENT.txt+" + id.substring(0, 12);

    assertThat(json(api.send("/v1/requests" + search, "", "")).findValuesAsText("id"))
        .containsExactly(id);
    assertThat(ok(call("ada", "/v1/inbox" + search, "")).findValuesAsText("id"))
        .containsExactly(id);
    assertThat(
            api.send(node, "GET", "/v1/overview" + search + "&format=csv", "", "").body().lines())
        .hasSize(2);
    json(api.send("/v1/requests/" + id + "/cancel", "{}", ""));
    api.submit();
    for (String filter : List.of("", "?requester=" + TestRing.REQUESTER)) {
      assertThat(
              json(api.sendAs(TestRing.VISITOR, "GET", "/v1/requests/history" + filter, ""))
                  .get("requests"))
          .isEmpty();
    }
    assertThat(json(api.send("/v1/requests" + search, "", "")).get("requests")).isEmpty();
    assertThat(text(call("cy", "/v1/inbox/history?for=ada", ""))).doesNotContain(id);
    for (String bad :
        List.of(
            "keys=main",
            "key=a&key=b",
            "state=lost",
            "since=2&until=1",
            "limit=501",
            "after=x",
            "after=e1-" + id)) {
      assertThat(api.send("/v1/requests/history?" + bad, "", "").statusCode())
          .as(bad)
          .isEqualTo(400);
    }
  }

  @Test
  void pagesOfTheHistoryMissNoRequestThatEndsMeanwhile() throws Exception {
    List<String> submitted = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      submitted.add(api.submit().id().hex());
    }
    JsonNode page = overview("/history?limit=1");
    List<String> listed = new ArrayList<>(page.findValuesAsText("id"));
    for (String id : submitted.subList(0, 3)) {
      json(api.send("/v1/requests/" + id + "/cancel", "{}", ""));
    }
    for (int more = 0; more < 30 && !page.get("next").asText().isEmpty(); more++) {
      page = overview("/history?limit=1&after=" + page.get("next").asText());
      listed.addAll(page.findValuesAsText("id"));
    }

    assertThat(listed).containsAll(submitted);
    assertThat(listed.subList(1, listed.size())).doesNotHaveDuplicates();
  }

  @Test
  void aRefusalShowsInTheTimelineWithItsReason() throws Exception {
    SignedRequest request = api.submit();
    String id = request.id().hex();
    long now = Instant.now().getEpochSecond();
    Dissent dissent =
        new Dissent(
            1, id, "device-1", request.request().digest(), "cy", Dissent.REFUSE, "wrong tag", now);
    String serial = RING.agent("cy").orElseThrow().serial();
    ok(
        call(
            "cy",
            "/v1/inbox/" + id + "/dissent",
            SignedDissent.sign(dissent, serial, PEOPLE.signer("cy")).jws().text()));
    json(api.send("/v1/requests/" + id + "/cancel", "{}", ""));

    JsonNode timeline = overview("/requests/" + id).get("timeline");

    assertThat(timeline.findValuesAsText("what")).containsExactly("accepted", "refused", "failed");
    assertThat(timeline.at("/1/who").asText()).isEqualTo("cy");
    assertThat(timeline.at("/1/detail").asText()).isEqualTo("wrong tag");
    assertThat(overview("/history?text=wrong+tag").at("/requests/0/refusals/0/name").asText())
        .isEqualTo("cy");
  }

  @Test
  void aCardReadsWhatARequesterAttached() throws Exception {
    Octets text = Octets.of(new byte[AttachmentRoutes.MAX_BYTES]);
    String target = "/v1/attachments/" + text.sha256().hex();
    assertThat(call("ada", target, "").status()).isEqualTo(404);

    json(attach(text));

    assertThat(ok(call("ada", target, "")).get("content").binaryValue())
        .isEqualTo(text.toByteArray());
    assertThat(call("ada", "/v1/attachments", "text").status()).isEqualTo(404);
    assertThat(attach(Octets.of(new byte[text.length() + 1])).statusCode()).isEqualTo(413);
    json(attach(text));
  }

  @Test
  void aCardMayAskForAKeysOpenPgpCertificate() throws Exception {
    assertThat(text(call("ada", "/v1/keys/main/openpgp", ""))).contains("OpenPGP certificate");
  }

  private static HttpResponse<String> attach(Octets content) throws Exception {
    return api.send(
        "/v1/attachments", new String(Json.write(Map.of("content", content)), UTF_8), "");
  }

  @Test
  void aSealedCallHasNoMoreRightsThanItsCard() throws Exception {
    for (String target :
        List.of("/v1/status", "/v1/overview", "/v1/sealed", "/v1/inbox/../status", "/v1/%zz")) {
      assertThat(call("ada", target, "").status()).as(target).isIn(400, 404);
    }
    assertThat(exchange(Call.get("/v1/inbox", "")).status()).isEqualTo(400);
    String signed = authorization("ada", "/v1/inbox", "");
    assertThat(text(exchange(Call.get("/v1/records/0", signed)))).contains("call:target");
    ok(exchange(Call.get("/v1/inbox", signed)));
    assertThat(text(exchange(Call.get("/v1/inbox", signed)))).contains("call:replayed");
  }

  @Test
  void aReplayedOrAlteredCallIsRefusedInClear() throws Exception {
    byte[] sealed = sender.seal(Call.get("/v1/inbox", authorization("ada", "/v1/inbox", "")));
    assertThat(api.postSealed(bare, sealed, BodyHandlers.ofString()).statusCode()).isEqualTo(200);
    assertThat(api.postSealed(bare, sealed, BodyHandlers.ofString()).body())
        .contains("sealed:replayed");
    sealed[sealed.length - 1] ^= 1;
    assertThat(api.postSealed(bare, sealed, BodyHandlers.ofString()).body()).contains("sealed:key");
    assertThat(api.postSealed(bare, new byte[100_000], BodyHandlers.ofString()).body())
        .contains("sealed:form");
    assertThat(api.postSealed(bare, new byte[3 << 20], BodyHandlers.ofString()).statusCode())
        .isEqualTo(413);
  }

  @Test
  void aLongPollEndsWithTheNextRequest() throws Exception {
    String tag = ok(call("ada", "/v1/inbox?since=0&wait=60", "")).get("tag").asText();
    assertThat(ok(call("ada", "/v1/inbox?since=" + tag, "")).has("tag")).isTrue();
    assertThat(ok(call("ada", "/v1/inbox", "")).has("tag")).isFalse();
    FutureTask<Answer> poll = poll("ada", tag);

    String id = api.submit().id().hex();

    assertThat(ok(poll.get(40, TimeUnit.SECONDS)).get("tag").asText()).isNotEqualTo(tag);
    assertThat(ok(call("ada", "/v1/inbox?since=" + tag, "")).findValuesAsText("id")).contains(id);
  }

  @Test
  void aLongPollEndsWhenItsCardIsRevoked() throws Exception {
    api.submit();
    String tag = ok(call("di", "/v1/inbox?since=0", "")).get("tag").asText();
    FutureTask<Answer> poll = poll("di", tag);

    take(RingChange.of(RING).revoke("di"));

    assertThat(text(poll.get(40, TimeUnit.SECONDS))).contains("call:revoked");
  }

  @Test
  void theOverviewIsForAnyApproversNodeAndIsAllThatItGets() throws Exception {
    json(api.sendAs("agents-2", "GET", "/v1/overview", ""));
    for (String party : List.of("device-1", TestRing.REQUESTER)) {
      assertThat(api.sendAs(party, "GET", "/v1/overview/history", "").body())
          .contains("not-a-console");
    }
    assertThat(api.send(bare, "GET", "/v1/overview", "", "").statusCode()).isEqualTo(401);
    for (String path : List.of("/v1/status", "/v1/requests", "/v1/overview/../tokens")) {
      assertThat(api.send(node, "GET", path, "", "").statusCode()).as(path).isEqualTo(403);
    }
    assertThat(overview("").get("margins").findValuesAsText("key")).contains(TestRing.MAIN);
    assertThat(overview("/protections").findValuesAsText("name")).contains("device-tokens");
    assertThat(overview("/expiries").findValuesAsText("name"))
        .contains("ada", "device-1")
        .doesNotContain("agent-1-1");
  }

  @Test
  void theEvidenceOfAJwsIsWithheldUnderThePurposeDocumentToo() {
    HistoryRoutes.requireShareable(signedDocument("rpm"));
    assertThatThrownBy(() -> HistoryRoutes.requireShareable(signedDocument("jws")))
        .isInstanceOf(Problem.class);
  }

  private static HistoryEntry signedDocument(String format) {
    String hash = "ab".repeat(32);
    return new HistoryEntry(
        hash,
        "signed",
        1,
        2,
        TestRing.MAIN,
        "document",
        "",
        TestRing.REQUESTER,
        "a",
        1,
        hash,
        "",
        Map.of(),
        "",
        List.of(),
        List.of(),
        "",
        null,
        new NamedFile("a", 1, hash, format, Map.of()),
        null,
        null,
        null);
  }

  @Test
  void evidenceIsOnlyForANodeWithAnApproverOfItsKey() {
    assertThat(HistoryRoutes.hasApprover(RING, "agents-1", TestRing.MAIN)).isTrue();
    assertThat(HistoryRoutes.hasApprover(RING, "agents-1", "release")).isFalse();
    assertThat(HistoryRoutes.hasApprover(RING, "console-1", TestRing.MAIN)).isFalse();
  }

  @Test
  void aDelegationIsAmongTheExpiriesUntilItIsRevoked() throws Exception {
    Instant until = Instant.now().plus(Duration.ofDays(2));
    TestDelegation delegation = new TestDelegation(PEOPLE, RING);
    String certificate = delegation.plain("bo", "cy", until);
    ok(call("bo", "/v1/inbox/delegations", certificate));

    assertThat(overview("/expiries").get("expiries"))
        .filteredOn(row -> row.get("kind").asText().equals("delegation"))
        .singleElement()
        .satisfies(row -> {
          assertThat(row.get("name").asText()).startsWith("cy for bo");
          assertThat(row.get("notAfter").asLong()).isEqualTo(until.getEpochSecond());
        });

    ok(call("bo", "/v1/inbox/delegations/revocation", delegation.revocation(certificate)));
    assertThat(overview("/expiries").findValuesAsText("kind")).doesNotContain("delegation");
  }

  @Test
  void pagesListEveryRequestOnce() throws Exception {
    List<String> submitted =
        List.of(api.submit().id().hex(), api.submit().id().hex(), api.submit().id().hex());
    List<String> listed = new ArrayList<>();
    JsonNode page = overview("/requests?limit=2");
    listed.addAll(page.findValuesAsText("id"));
    for (int more = 0; more < 10 && !page.get("next").asText().isEmpty(); more++) {
      page = overview("/requests?limit=2&after=" + page.get("next").asText());
      listed.addAll(page.findValuesAsText("id"));
    }
    assertThat(listed)
        .doesNotHaveDuplicates()
        .containsAll(submitted)
        .hasSize(page.get("total").asInt());
    for (String bad :
        List.of("requests?limit=201", "activity?step=7", "requests/" + "0".repeat(64))) {
      assertThat(api.send(node, "GET", "/v1/overview/" + bad, "", "").statusCode()).isIn(400, 404);
    }
  }

  private static void take(RingChange change) throws Exception {
    String record = PEOPLE.signed(TestPeople.draft(RING, change));
    json(api.send("/v1/records", "{\"record\": \"" + record + "\"}", ""));
  }

  /** Starts a long poll, and checks that it does not return at once. */
  private static FutureTask<Answer> poll(String name, String tag) throws Exception {
    FutureTask<Answer> poll =
        new FutureTask<>(() -> call(name, "/v1/inbox?wait=60&since=" + tag, ""));
    new Thread(poll).start();
    assertThatThrownBy(() -> poll.get(300, TimeUnit.MILLISECONDS))
        .isInstanceOf(TimeoutException.class);
    return poll;
  }

  private static JsonNode overview(String path) throws Exception {
    return json(api.send(node, "GET", "/v1/overview" + path, "", ""));
  }

  private static Answer call(String name, String target, String evidence) throws Exception {
    String signed = authorization(name, target, evidence);
    return exchange(
        evidence.isEmpty()
            ? Call.get(target, signed)
            : Call.post(target, signed, ApiFixture.evidenceBody(evidence).getBytes(UTF_8)));
  }

  private static String authorization(String name, String target, String evidence)
      throws Exception {
    String challenge = ok(exchange(Call.get("/v1/challenge", ""))).get("challenge").asText();
    return api.unsignedCall(name, challenge, target, evidence)
        .sign(RING.agent(name).orElseThrow().serial(), PEOPLE.signer(name));
  }

  private static Answer exchange(Call call) throws Exception {
    byte[] sealed = sender.seal(call);
    HttpResponse<byte[]> response = api.postSealed(bare, sealed, BodyHandlers.ofByteArray());
    assertThat(response.statusCode()).isEqualTo(200);
    return sender.open(sealed, response.body());
  }

  private static JsonNode ok(Answer answer) throws Exception {
    assertThat(answer.status()).as(text(answer)).isEqualTo(200);
    return Json.reader(JsonNode.class).readValue(text(answer));
  }

  private static String text(Answer answer) {
    return new String(answer.body().toByteArray(), UTF_8);
  }
}
