package io.countersign.coordinator.http.internal.routes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.countersign.coordinator.MandateSamples;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.AgentKind;
import io.countersign.protocol.evidence.Dissent;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedDissent;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.delegation.Via;
import io.countersign.protocol.evidence.internal.quorum.ApprovalV2;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.wire.DeviceProtocol;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the API as people use it: with a card and no certificate. The main key has a veto. */
class PeopleApiIT {
  private static final TestRing MADE = TestRing.shared(2, 3, 2, 2);
  private static final Ring RING = MADE.ring();
  private static final TestPeople PEOPLE = new TestPeople(MADE);

  private static ApiFixture api;
  private static HttpClient bare;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    api = new ApiFixture(MADE, new byte[] {1, 2, 3}, folder);
    bare = HttpClient.newBuilder().sslContext(HttpApiIT.withoutCertificate(MADE)).build();
    assertThat(api.send(bare, "GET", "/v1/challenge", "", "").statusCode()).isEqualTo(401);
    var key = new AccessPolicy.Key(TestRing.MAIN, Map.of(), false, true, true, false);
    RingChange change = PEOPLE.handOver(RING, "ada", "bo", "cy").policy(policy -> policy.with(key));
    String record = PEOPLE.signed(TestPeople.draft(RING, change));
    ApiFixture.json(api.send("/v1/records", "{\"record\": \"" + record + "\"}", ""));
  }

  @AfterAll
  static void end() throws Exception {
    api.end();
  }

  @Test
  void twoPeopleChainTheirApprovals() throws Exception {
    SignedRequest request = api.submit();
    String path = "/v1/inbox/" + request.id().hex();
    for (String name : List.of("bo", "ada")) {
      StringJoiner approvals = new StringJoiner(" ");
      for (Map.Entry<String, JsonNode> chain : read(name, path).get("chains").properties()) {
        String after =
            chain.getValue().isEmpty()
                ? ""
                : SignedApproval.again(chain.getValue().get(0).asText()).link();
        approvals.add(PEOPLE.approve(RING, name, chain.getKey(), request, after).jws().text());
      }
      ApiFixture.json(call(name, path + "/approval", approvals.toString()));
    }
    assertThat(read("cy", path + "?wait=30").at("/view/state").asText()).isEqualTo("signed");
  }

  @Test
  void aNoteAndACommentAreTaken() throws Exception {
    SignedRequest plain = api.submit();
    String noted =
        api.body(
            SignedRequest.sign(
                plain.request().withNote("why"),
                plain.jws().keyId(),
                MADE.identity(TestRing.REQUESTER)::sign));
    String path = "/v1/inbox/" + plain.id().hex() + "/approval";
    String commented =
        ApprovalV2.of(
                PEOPLE.approve(RING, "ada", "device-1", plain, "").approval(),
                AgentKind.PERSON,
                "",
                Via.NONE)
            .withComment("fine")
            .sign(serial("ada"), PEOPLE.signer("ada"))
            .jws()
            .text();

    assertThat(api.send("/v1/requests", noted, "").statusCode()).isEqualTo(202);
    assertThat(ApiFixture.json(call("ada", path, commented)).at("/chains/device-1/0").asText())
        .isEqualTo(commented);
  }

  @Test
  void aVetoOfACancelledGrantReachesEveryDevice() throws Exception {
    Mandate grant = new MandateSamples(MADE, Instant.now()).grant(2);
    String id = grant.parent().id().hex();
    CountDownLatch forwarded = new CountDownLatch(3);
    api.watch(message -> {
      if (message instanceof DeviceProtocol.Veto veto && veto.request().hex().equals(id)) {
        forwarded.countDown();
      }
    });
    assertThat(
            api.send(
                    "/v1/requests",
                    MandateSamples.body(grant.parent(), grant.content(), Map.of()),
                    "")
                .statusCode())
        .isEqualTo(202);
    ApiFixture.json(api.send("/v1/requests/" + id + "/cancel", "{}", ""));
    String digest = grant.parent().request().digest();
    Dissent dissent =
        new Dissent(
            1, id, "device-1", digest, "cy", Dissent.REFUSE, "no", Instant.now().getEpochSecond());
    String signed = SignedDissent.sign(dissent, serial("cy"), PEOPLE.signer("cy")).jws().text();

    ApiFixture.json(call("cy", "/v1/inbox/" + id + "/dissent", signed));

    assertThat(forwarded.await(30, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void aVetoReachesEveryDevice() throws Exception {
    CountDownLatch forwarded = new CountDownLatch(3);
    api.watch(message -> {
      if (message instanceof DeviceProtocol.Veto) {
        forwarded.countDown();
      }
    });
    SignedRequest request = api.submit();
    Dissent dissent =
        new Dissent(
            1,
            request.id().hex(),
            "device-1",
            request.request().digest(),
            "cy",
            Dissent.REFUSE,
            "no",
            Instant.now().getEpochSecond());
    String signed = SignedDissent.sign(dissent, serial("cy"), PEOPLE.signer("cy")).jws().text();

    JsonNode after =
        ApiFixture.json(call("cy", "/v1/inbox/" + request.id().hex() + "/dissent", signed));

    assertThat(after.at("/view/reason").asText()).isEqualTo("cy vetoed it: no");
    assertThat(forwarded.await(30, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void aCardFetchesRecordsAndNothingElse() throws Exception {
    assertThat(read("ada", "/v1/records/0").get("record").asText()).isEqualTo(MADE.text());
    assertThat(RING.isInForce(read("ada", "/v1/records/1").get("record").asText())).isTrue();
    assertThat(call("ada", "/v1/records", "a.b.c").statusCode()).isEqualTo(404);
    for (String path : List.of("/v1/status", "/v1/requests", "/v1/keys/main", "/v1/tokens")) {
      assertThat(call("ada", path, "").statusCode()).as(path).isEqualTo(401);
    }
  }

  @Test
  void aStrangerLearnsNothing() throws Exception {
    for (String path : List.of("/v1/inbox", "/v1/records/1")) {
      assertThat(api.send(bare, "GET", path, "", "").statusCode()).isEqualTo(401);
      HttpResponse<String> known =
          api.call(bare, "ada", serial("ada"), PEOPLE.signer("bo"), path, "");
      HttpResponse<String> unknown =
          api.call(bare, "eve", serial("bo"), PEOPLE.signer("bo"), path, "");
      assertThat(known.statusCode()).isEqualTo(401);
      assertThat(known.body()).contains("call:card").isEqualTo(unknown.body());
    }
  }

  @Test
  void statusShowsKindsAndSettingsAndMetricsCountAPersonOnce() throws Exception {
    JsonNode status = ApiFixture.json(api.send("/v1/status", "", ""));
    assertThat(status.get("agents"))
        .filteredOn(agent -> agent.get("kind").asText().equals("person"))
        .hasSize(9)
        .allMatch(agent -> agent.get("state").asText().equals("up"));
    assertThat(status.get("keys").findValuesAsText("veto"))
        .containsExactlyInAnyOrder("true", "false");
    assertThat(
            ApiFixture.json(api.send("/v1/keys/main", "", "")).at("/settings/chained").asBoolean())
        .isTrue();
    assertThat(api.send("/v1/metrics", "", "").body())
        .containsOnlyOnce("countersign_agent_up{agent=\"ada\"");
  }

  private static JsonNode read(String name, String target) throws Exception {
    return ApiFixture.json(call(name, target, ""));
  }

  private static HttpResponse<String> call(String name, String target, String evidence)
      throws Exception {
    return api.call(bare, name, serial(name), PEOPLE.signer(name), target, evidence);
  }

  private static String serial(String name) {
    return RING.agent(name).orElseThrow().serial();
  }
}
