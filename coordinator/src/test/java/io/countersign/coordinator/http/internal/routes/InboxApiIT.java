package io.countersign.coordinator.http.internal.routes;

import static io.countersign.coordinator.http.internal.routes.ApiFixture.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.Dissent;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.testing.TestRing;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code /v1/inbox} over real TLS. Approvers of devices 1 and 3 decide manually. */
class InboxApiIT {
  private static final TestRing RING = TestRing.withOutsider(2, 3);
  private static final byte[] DOCUMENT = "A bill of lading.".getBytes(StandardCharsets.UTF_8);
  private static final String ADA = "agent-1-1";
  private static final String BORIS = "agent-1-2";

  private static ApiFixture api;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    api = new ApiFixture(RING, DOCUMENT, folder, "agents-1", "agents-3");
  }

  @AfterAll
  static void end() throws Exception {
    api.end();
  }

  @Test
  void anExpiredCardSeesAndDecidesNothingButRenewals(@TempDir Path folder) throws Exception {
    ApiFixture own = new ApiFixture(RING, DOCUMENT, folder, "agents-1", "agents-3");
    try {
      SignedRequest usual = own.submit();
      SignedRequest renewal = declaredRenewal();
      own.enter(renewal);
      String path = "/v1/inbox/" + usual.id().hex();

      own.ahead(Duration.ofDays(400));

      assertThat(json(own.call(ADA, "/v1/inbox", "")).findValuesAsText("id"))
          .containsExactly(renewal.id().hex());
      json(own.call(ADA, "/v1/inbox/" + renewal.id().hex(), ""));
      assertProblem(own.call(ADA, path + "/content", ""), 422, "call:expired");
      assertProblem(own.call(ADA, path.substring(0, 30), ""), 404, "no request");
      assertProblem(
          own.call(ADA, path + "/approval", own.approval(ADA, usual)), 422, "call:expired");
      assertThat(
              json(own.send("/v1/requests/" + usual.id().hex(), "", ""))
                  .at("/people/approved")
                  .toString())
          .doesNotContain(ADA);
    } finally {
      own.end();
    }
  }

  @Test
  void aCardsLastUseIsKnownAfterANewStart() throws Exception {
    json(api.call(ADA, "/v1/inbox", ""));
    api.settle();
    api.ahead(Duration.ofDays(1));
    api.settle();
    try {
      assertThat(json(api.send("/v1/signs", "", "")).get("signs"))
          .anyMatch(sign ->
              sign.get("name").asText().equals(ADA)
                  && Duration.ofMillis(sign.get("millis").asLong()).toDays() == 1);
    } finally {
      api.ahead(Duration.ZERO);
    }
  }

  private static SignedRequest declaredRenewal() {
    SigningRequest r = RING.adminRequest(DOCUMENT, Instant.now()).request();
    SigningRequest named =
        new SigningRequest(
            r.v(),
            r.key(),
            r.purpose(),
            r.alg(),
            r.mode(),
            r.digest(),
            r.size(),
            "renewal-1-of-test",
            r.form(),
            r.requester(),
            r.notBefore(),
            r.notAfter(),
            r.nonce());
    IdentitySigner signer = RING.identity(TestRing.REQUESTER);
    return SignedRequest.sign(named, signer.publicKey().serial(), signer::sign);
  }

  @Test
  void signsOnceItsPeopleAgreed() throws Exception {
    SignedRequest request = api.submit();
    String path = "/v1/inbox/" + request.id().hex();

    assertThat(json(api.call(ADA, "/v1/inbox", "")).findValuesAsText("id"))
        .contains(request.id().hex());
    assertThat(json(api.call(ADA, path, "")).get("request").asText())
        .isEqualTo(request.jws().text());
    assertThat(api.call(ADA, path + "/content", "").body()).isEqualTo("A bill of lading.");
    String first = api.approval(ADA, request);
    assertThat(
            json(api.call(ADA, path + "/approval", first)).at("/view/people/approved").toString())
        .contains(ADA);
    assertThat(api.call(ADA, path + "/approval", first).statusCode()).isEqualTo(200);
    assertThat(api.call(BORIS, path + "/approval", api.approval(BORIS, request)).statusCode())
        .isEqualTo(200);

    assertThat(json(api.call(BORIS, path + "?wait=30", "")).at("/view/state").asText())
        .isEqualTo("signed");
    assertProblem(api.call(ADA, path + "/content", ""), 404, "");
    assertProblem(
        api.call(ADA, path + "/dissent", api.dissent(ADA, request, Dissent.WITHDRAW)),
        422,
        "request:ended");
  }

  @Test
  void takesAnApprovalBackAndKeepsARefusal() throws Exception {
    SignedRequest request = api.submit();
    String path = "/v1/inbox/" + request.id().hex();
    api.call(ADA, path + "/approval", api.approval(ADA, request));

    JsonNode after =
        json(api.call(ADA, path + "/dissent", api.dissent(ADA, request, Dissent.WITHDRAW)));
    assertThat(after.at("/view/people/approved").toString()).doesNotContain(ADA);

    after = json(api.call(ADA, path + "/dissent", api.dissent(ADA, request, Dissent.REFUSE)));
    assertThat(after.at("/view/people/declined/0/agent").asText()).isEqualTo(ADA);
    assertProblem(
        api.call(ADA, path + "/approval", api.approval(ADA, request)), 422, "approval:refused");
  }

  @Test
  void givesAReleaseAndItsPreviousRoundOnlyToItsApprovers() throws Exception {
    SignedRequest before = api.submitPart("a", 1, "");
    SignedRequest first = api.submitPart("b", 1, "a");
    SignedRequest second = api.submitPart("b", 2, "a");
    String path = "/v1/inbox/" + first.id().hex() + "/release";
    api.settle();

    var answer = json(api.call(ADA, path, ""));

    assertThat(answer.get("parts"))
        .map(text -> text.asText())
        .containsExactlyInAnyOrder(first.jws().text(), second.jws().text());
    assertThat(answer.get("previous"))
        .map(text -> text.asText())
        .containsExactly(before.jws().text());
    assertProblem(api.call(TestRing.OUTSIDER, path, ""), 404, "no release");
  }

  /** Approvers of another owner at the same device do not see the request either. */
  @ParameterizedTest
  @ValueSource(strings = {TestRing.OUTSIDER, TestRing.GUEST})
  void answersForRequestsOfOtherPeopleAsForUnknownOnes(String outsider) throws Exception {
    SignedRequest request = api.submit();
    String known = "/v1/inbox/" + request.id().hex();
    String unknown = "/v1/inbox/" + "0".repeat(64);

    assertThat(json(api.call(outsider, "/v1/inbox", "")).get("requests")).isEmpty();
    for (String path : new String[] {known, unknown}) {
      assertProblem(api.call(outsider, path, ""), 404, "no request");
      assertProblem(api.call(outsider, path + "/content", ""), 404, "no request");
      assertProblem(
          api.call(outsider, path + "/approval", api.approval(outsider, request)),
          404,
          "no request");
    }
    assertProblem(api.call(ADA, unknown, ""), 404, "no request");
  }

  @Test
  void refusesAnAlteredApprovalAndChangesNothing() throws Exception {
    SignedRequest request = api.submit();
    String path = "/v1/inbox/" + request.id().hex();
    String good = api.approval(ADA, request);
    String other = api.approval(ADA, api.submit());
    String mixed =
        good.substring(0, good.lastIndexOf('.')) + other.substring(other.lastIndexOf('.'));

    assertProblem(api.call(ADA, path + "/approval", mixed), 422, "approval:signature");
    assertProblem(api.call(ADA, path + "/approval", other), 422, "approval:request");
    assertProblem(api.call(ADA, path + "/approval", "nonsense"), 422, "jws");
    assertProblem(api.call(ADA, path + "/consent", good), 404, "no such path");
    assertThat(json(api.call(ADA, path, "")).at("/view/people/approved").toString())
        .doesNotContain(ADA);
  }

  @Test
  void showsNothingToATerminalWithoutACard() throws Exception {
    assertProblem(api.send("/v1/inbox", "", ""), 422, "call:missing");
  }

  /**
   * @param detail the expected start of the problem's detail
   */
  private static void assertProblem(HttpResponse<String> response, int status, String detail)
      throws IOException {
    assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
    JsonNode problem = Json.reader(JsonNode.class).readValue(response.body());
    assertThat(problem.get("detail").asText()).startsWith(detail);
  }
}
