package io.countersign.coordinator.http.internal.routes;

import static io.countersign.coordinator.http.internal.routes.ApiFixture.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what a client with an access token can and cannot do. */
class TokenApiIT {
  private static final TestRing RING = TestRing.shared(2, 3, 2, 2);
  private static final byte[] DOCUMENT = "A bill of lading.".getBytes(StandardCharsets.UTF_8);

  private static ApiFixture api;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    api = new ApiFixture(RING, DOCUMENT, folder);
  }

  @AfterAll
  static void end() throws Exception {
    api.end();
  }

  private static String token(String last) {
    return "countersign_" + "a".repeat(42) + last;
  }

  private static String body(String name, String token, String may) {
    return "{\"name\": \"%s\", \"sha256\": \"%s\", \"may\": \"%s\", \"days\": 1}"
        .formatted(name, Octets.of(token.getBytes(StandardCharsets.US_ASCII)).sha256().hex(), may);
  }

  @Test
  void handsInWhatItsRequesterSignedAndReadsTheSignature() throws Exception {
    json(api.send("/v1/tokens", body("build", token("1"), "submit"), ""));
    SignedRequest request = api.request();
    String shown = "/v1/requests/" + request.id().hex();

    HttpResponse<String> accepted =
        api.stranger("POST", "/v1/requests", api.body(request), token("1"));

    assertThat(accepted.statusCode()).isEqualTo(202);
    assertThat(json(api.stranger("GET", shown + "?wait=30", "", token("1"))).get("state").asText())
        .isEqualTo("signed");
    assertThat(api.stranger("GET", shown + "/signature", "", token("1")).statusCode())
        .isEqualTo(200);
  }

  @Test
  void oneThatMayReadHandsNothingInAndNoneGetsAnother() throws Exception {
    json(api.send("/v1/tokens", body("graphs", token("2"), "read"), ""));

    assertThat(api.stranger("GET", "/v1/metrics", "", token("2")).statusCode()).isEqualTo(200);
    for (HttpResponse<String> refused :
        List.of(
            api.stranger("POST", "/v1/requests", api.body(api.request()), token("2")),
            api.stranger("POST", "/v1/tokens", body("more", token("3"), "read"), token("2")),
            api.stranger("GET", "/v1/inbox", "", token("2")))) {
      assertThat(refused.statusCode()).isEqualTo(403);
      assertThat(refused.body()).contains("not-for-tokens", "token graphs of operator may read");
    }
  }

  @Test
  void countsNoMoreOnceItIsEndedAndAStrangerNever() throws Exception {
    json(api.send("/v1/tokens", body("brief", token("4"), "read"), ""));
    assertThat(api.stranger("GET", "/v1/status", "", token("4")).statusCode()).isEqualTo(200);

    assertThat(api.stranger("GET", "/v1/metrics", "", token("4")).body())
        .contains("countersign_token_not_after_seconds{requester=\"operator\",token=\"brief\"}");

    json(api.send("/v1/tokens/brief/end", "{}", ""));

    assertThat(api.send("/v1/tokens", "", "").body()).doesNotContain("brief");
    for (String wrong : List.of(token("4"), token("5"), "a", "countersign_")) {
      HttpResponse<String> refused = api.stranger("GET", "/v1/status", "", wrong);
      assertThat(refused.statusCode()).as(wrong).isEqualTo(401);
      assertThat(refused.headers().firstValue("WWW-Authenticate"))
          .contains("Bearer realm=\"countersign\", error=\"invalid_token\"");
    }
    HttpResponse<String> nobody = api.stranger("GET", "/v1/status", "", "");
    assertThat(nobody.statusCode()).isEqualTo(401);
    assertThat(nobody.headers().firstValue("WWW-Authenticate"))
        .contains("Bearer realm=\"countersign\"");
    assertThat(nobody.body()).contains("not-a-requester");
  }

  @Test
  void itsAlertOutlastsAFailedLookup() throws Exception {
    AtomicBoolean failing = new AtomicBoolean();
    api.intercept(command -> {
      if (failing.get() && command instanceof CoordinatorCommand.AskTokens asked) {
        asked.replyTo().tell(new CoordinatorCommand.Unwritable("disk full", Duration.ZERO));
        return true;
      }
      return false;
    });
    json(api.send("/v1/tokens", body("ending", token("e"), "read"), ""));
    assertThat(api.send("/v1/metrics", "", "").body()).contains("token ending");

    failing.set(true);
    String meanwhile = api.send("/v1/metrics", "", "").body();
    failing.set(false);
    json(api.send("/v1/tokens/ending/end", "{}", ""));

    assertThat(meanwhile).contains("facts-unknown", "token ending");
    assertThat(api.send("/v1/metrics", "", "").body())
        .doesNotContain("facts-unknown", "token ending");
  }

  @Test
  void isMadeOnceUnderItsName() throws Exception {
    String first = body("once", token("6"), "read");
    assertThat(json(api.send("/v1/tokens", first, "")))
        .isEqualTo(json(api.send("/v1/tokens", first, "")));

    HttpResponse<String> other = api.send("/v1/tokens", body("once", token("7"), "read"), "");

    assertThat(other.statusCode()).isEqualTo(422);
    assertThat(other.body()).contains("token:name");
    assertThat(api.send("/v1/tokens", first.replace("\"days\": 1", "\"days\": 0"), "").body())
        .contains("days must be 1 to 366");
  }

  @Test
  void endsWithItsRequester(@TempDir Path folder) throws Exception {
    TestRing own = TestRing.of(2, 3, 2, 2);
    ApiFixture other = new ApiFixture(own, DOCUMENT, folder);
    try {
      json(other.send("/v1/tokens", body("orphan", token("8"), "read"), ""));
      own.take(own.ring(), RingChange.of(own.ring()).revoke(TestRing.REQUESTER));

      HttpResponse<String> refused = other.stranger("GET", "/v1/status", "", token("8"));
      assertThat(refused.statusCode()).isEqualTo(401);
      assertThat(refused.body()).contains("not-a-requester", "is revoked");
    } finally {
      other.end();
    }
  }

  /** Tokens end with their certificate, because a thief may have created them. */
  @Test
  void endsWithTheCertificateThatMadeIt(@TempDir Path folder) throws Exception {
    TestRing own = TestRing.of(2, 3, 2, 2);
    ApiFixture other = new ApiFixture(own, DOCUMENT, folder);
    try {
      json(other.send("/v1/tokens", body("loot", token("9"), "read"), ""));
      renew(own, true);
      assertThat(other.stranger("GET", "/v1/status", "", token("9")).statusCode()).isEqualTo(200);

      renew(own, false);

      HttpResponse<String> refused = other.stranger("GET", "/v1/status", "", token("9"));
      assertThat(refused.statusCode()).isEqualTo(401);
      assertThat(refused.body()).contains("a certificate that is no longer valid");
    } finally {
      other.end();
    }
  }

  private static void renew(TestRing ring, boolean keepFormer) throws Exception {
    X509Certificate next = TestRing.freshCertificate(TestRing.REQUESTER);
    ring.take(ring.ring(), RingChange.of(ring.ring()).renew(TestRing.REQUESTER, next, keepFormer));
  }
}
