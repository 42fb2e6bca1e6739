package io.countersign.coordinator.http.internal.routes;

import static io.countersign.coordinator.http.internal.routes.ApiFixture.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.testing.TestRing;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the lookup of requests by id prefix. */
class IdPrefixIT {
  private static final TestRing RING = TestRing.shared(2, 3, 2, 2);
  private static final byte[] DOCUMENT = "A release.".getBytes(StandardCharsets.UTF_8);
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
  void aPrefixIsEnoughToApproveAndToDownloadFromAnotherClient() throws Exception {
    SignedRequest request = api.submit();
    String prefix = request.id().hex().substring(0, 15);
    String inbox = "/v1/inbox/" + prefix;
    String shown = "/v1/requests/" + prefix.toUpperCase(Locale.ROOT);

    assertThat(json(api.call(ADA, inbox, "")).at("/view/id").asText())
        .isEqualTo(request.id().hex());
    assertThat(api.call(ADA, inbox + "/content", "").body()).isEqualTo("A release.");
    for (String agent : List.of(ADA, BORIS)) {
      json(api.call(agent, inbox + "/approval", api.approval(agent, request)));
    }

    assertThat(json(runner(shown + "?wait=60")).get("state").asText()).isEqualTo("signed");
    assertThat(json(runner(shown + "/request")).get("request").asText())
        .isEqualTo(request.jws().text());
    assertThat(runner(shown + "/signature").statusCode()).isEqualTo(200);
    assertThat(runner(shown + "/evidence").statusCode()).isEqualTo(200);
  }

  @Test
  void anAmbiguousPrefixListsOnlyWhatTheCallerMaySee() throws Exception {
    List<SignedRequest> twins = twins();
    for (SignedRequest twin : twins) {
      assertThat(api.send("/v1/requests", api.body(twin), "").statusCode()).isEqualTo(202);
    }
    String first = twins.get(0).id().hex();
    String second = twins.get(1).id().hex();
    String prefix = first.substring(0, 4);

    for (HttpResponse<String> answer :
        List.of(
            api.send("/v1/requests/" + prefix + "/cancel", "{}", ""),
            api.call(ADA, "/v1/inbox/" + prefix, ""))) {
      assertThat(answer.statusCode()).isEqualTo(409);
      assertThat(answer.body()).contains("ambiguous-id", first, second, "collecting");
    }
    HttpResponse<String> other = api.sendAs(TestRing.VISITOR, "GET", "/v1/requests/" + prefix, "");
    assertThat(other.statusCode()).isEqualTo(404);
    assertThat(other.body()).doesNotContain(first, second);

    String cancel = "/v1/requests/" + first.substring(0, 32) + "/cancel";
    assertThat(json(api.send(cancel, "{}", "")).get("state").asText()).isEqualTo("refused");
    assertThat(json(runner("/v1/requests/" + second)).get("state").asText())
        .isEqualTo("collecting");
  }

  @Test
  void saysWhatAnIdLooksLike() throws Exception {
    for (String wrong : List.of("abc", "abcg", "abcd%25", "a".repeat(65))) {
      HttpResponse<String> answer = api.send("/v1/requests/" + wrong, "", "");

      assertThat(answer.statusCode()).as(wrong).isEqualTo(404);
      assertThat(answer.body()).contains("at least the first 4");
    }
  }

  /** Two requests whose ids share four digits: some 300 tries on average, 65,537 at most. */
  private static List<SignedRequest> twins() {
    Map<String, SignedRequest> byPrefix = new HashMap<>();
    while (true) {
      SignedRequest next = api.request();
      SignedRequest twin = byPrefix.put(next.id().hex().substring(0, 4), next);
      if (twin != null) {
        return List.of(twin, next);
      }
    }
  }

  private static HttpResponse<String> runner(String target) throws Exception {
    return api.sendAs(TestRing.REQUESTER, "GET", target, "");
  }
}
