package io.countersign.coordinator.http.internal.routes;

import static io.countersign.coordinator.http.internal.routes.ApiFixture.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.countersign.protocol.evidence.internal.oidc.JobCall;
import io.countersign.protocol.testing.MockIssuer;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that each route accepts exactly the credentials that the OpenAPI document lists. */
class ApiCredentialsIT {
  private static final TestRing RING = TestRing.shared(2, 3, 2, 2);
  private static final TestPeople PEOPLE = new TestPeople(RING);
  private static final String PERSON = "ada";
  private static final String EVIDENCE = "x";
  private static final String TOKEN = "countersign_" + "t".repeat(43);

  /**
   * The answers that turn a caller away. A job or card does not find a path that is not meant for
   * it, or has its last segment taken for a malformed id or number.
   */
  private static final Pattern TURNED_AWAY =
      Pattern.compile(
          "not-a-requester|not-a-console|not-for-tokens|call:missing"
              + "|no such path|method-not-allowed|a request's id has 64|are numbered from 1");

  private static ApiFixture api;
  private static JsonNode description;
  private static MockIssuer.Job job;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    PEOPLE.take(RING.ring(), PEOPLE.handOver(RING.ring(), PERSON, "bo"));
    MockIssuer issuer = new MockIssuer();
    issuer.register(RING, RING.ring());
    PEOPLE.upgrade(RING.ring(), 6);
    job = issuer.job(RING.ring(), Instant.now(), Map.of());
    api = new ApiFixture(RING, new byte[1], folder);
    json(api.send("/v1/tokens", newToken(), ""));
    description = json(api.send("/v1/openapi.json", "", ""));
  }

  @AfterAll
  static void end() throws Exception {
    api.end();
  }

  @ParameterizedTest
  @ValueSource(strings = {"none", "requester", "console", "job", "proposer", "card", "token"})
  void aCredentialSufficesExactlyWhereItIsListed(String credential) throws Exception {
    List<String> wrong = new ArrayList<>();
    try (HttpClient client = client(credential)) {
      for (Map.Entry<String, JsonNode> path : description.get("paths").properties()) {
        for (Map.Entry<String, JsonNode> route : path.getValue().properties()) {
          List<String> listed = sufficient(route.getValue());
          if (listed.contains("none") && !credential.matches("none|token")) {
            continue; // A route that needs no credentials does not list those that it ignores.
          }
          String method = route.getKey().toUpperCase(Locale.ROOT);
          HttpResponse<String> answer =
              client.send(
                  call(credential, method, example(path.getKey())),
                  HttpResponse.BodyHandlers.ofString());

          if (isAccepted(answer) != listed.contains(credential)) {
            wrong.add("%s %s lists %s: %s".formatted(method, path.getKey(), listed, answer.body()));
          }
        }
      }
    }
    assertThat(wrong).isEmpty();
  }

  private static boolean isAccepted(HttpResponse<String> answer) {
    return answer.statusCode() < 400
        || (answer.statusCode() != 401 && !TURNED_AWAY.matcher(answer.body()).find());
  }

  /** Returns the route's alternatives, such as {@code card} and {@code requester+card}. */
  private static List<String> sufficient(JsonNode route) {
    return (route.has("security") ? route : description)
        .get("security")
        .valueStream()
        .map(schemes -> schemes.propertyStream().map(Map.Entry::getKey).toList())
        .map(names -> names.isEmpty() ? "none" : String.join("+", names))
        .toList();
  }

  private static String example(String path) {
    return path.replaceAll("\\{(id|sha256)}", "0".repeat(64))
        .replace("{name}", "main")
        .replace("{serial}", "1")
        .replace("{part}", "chain")
        .replace("{n}", "1");
  }

  private static HttpClient client(String credential) throws Exception {
    return HttpClient.newBuilder()
        .sslContext(
            switch (credential) {
              case "requester" -> RING.tls(TestRing.REQUESTER);
              case "console" -> RING.tls("agents-1");
              default -> HttpApiIT.withoutCertificate(RING);
            })
        .build();
  }

  private static HttpRequest call(String credential, String method, String target)
      throws Exception {
    String evidence = method.equals("GET") ? "" : EVIDENCE;
    // Some routes look at the body before they accept a credential, so theirs must be well formed.
    String body =
        switch (method + " " + target) {
          case "POST /v1/tokens" -> newToken();
          case "POST /v1/backup-receipts" -> "";
          default -> ApiFixture.evidenceBody(evidence);
        };
    HttpRequest.Builder call =
        HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + api.port() + target))
            .header("Content-Type", "application/json")
            .method(method, HttpRequest.BodyPublishers.ofString(body));
    switch (credential) {
      case "token" -> call.header("Authorization", "Bearer " + TOKEN);
      case "card" -> call.header(AgentCalls.HEADER, signedByCard(target, evidence));
      case "proposer" -> call.header(AgentCalls.PASS, signedByCard("/proposer", ""));
      case "job" -> signedByJob(method, target).forEach(part -> call.header(JobCall.HEADER, part));
      default -> {}
    }
    return call.build();
  }

  private static String signedByCard(String target, String evidence) throws Exception {
    String challenge = json(api.send("/v1/challenge", "", "")).get("challenge").asText();
    return api.unsignedCall(PERSON, challenge, target, evidence)
        .sign(RING.ring().agent(PERSON).orElseThrow().serial(), PEOPLE.signer(PERSON));
  }

  private static List<String> signedByJob(String method, String target) {
    long now = Instant.now().getEpochSecond();
    return new JobCall(1, TestRing.COORDINATOR, MockIssuer.REQUESTER, method, target, now)
        .sign(job.credential(), job.key()::sign);
  }

  private static String newToken() {
    String hash = Octets.of(TOKEN.getBytes(StandardCharsets.US_ASCII)).sha256().hex();
    return "{\"name\": \"ci\", \"sha256\": \"%s\", \"may\": \"submit\", \"days\": 2}"
        .formatted(hash);
  }
}
