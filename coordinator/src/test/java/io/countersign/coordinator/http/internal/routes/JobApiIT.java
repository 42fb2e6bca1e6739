package io.countersign.coordinator.http.internal.routes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.oidc.JobCall;
import io.countersign.protocol.testing.MockIssuer;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.web.internal.Body;
import io.countersign.web.internal.Peer;
import io.countersign.web.internal.Request;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what a CI job can do without a certificate, before and after its token ends. */
class JobApiIT {
  private static final byte[] DOCUMENT = "Release 2.4".getBytes(StandardCharsets.UTF_8);
  private static final String SUBMIT = "/v1/requests";
  private final TestRing made = TestRing.shared(2, 3, 2, 2);
  private Duration ahead = Duration.ZERO;

  private HttpResponse<String> call(ApiFixture api, MockIssuer.Job job, String target, String body)
      throws Exception {
    String method = body.isEmpty() ? "GET" : "POST";
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + api.port() + target))
            .header("Content-Type", "application/json")
            .method(method, HttpRequest.BodyPublishers.ofString(body));
    new JobCall(
            1,
            TestRing.COORDINATOR,
            MockIssuer.REQUESTER,
            method,
            target,
            Instant.now().plus(ahead).getEpochSecond())
        .sign(job.credential(), job.key()::sign)
        .forEach(piece -> request.header(JobCall.HEADER, piece));
    return HttpClient.newBuilder()
        .sslContext(HttpApiIT.withoutCertificate(made))
        .build()
        .send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  @Test
  void aJobReachesOnlyItsOwnRequestAndOutlivesItsToken(@TempDir Path folder) throws Exception {
    MockIssuer issuer = new MockIssuer();
    issuer.register(made, made.ring());
    Instant now = Instant.now();
    MockIssuer.Job job = issuer.job(made.ring(), now, Map.of());
    MockIssuer.Job other = issuer.job(made.ring(), now, Map.of("run_id", "2"));
    MockIssuer.Job foreign = issuer.job(made.ring(), now, Map.of("repository", "else/app"));
    SignedRequest request = job.request(DOCUMENT, now);
    String own = SUBMIT + "/" + request.id().hex();
    ApiFixture api = new ApiFixture(made, DOCUMENT, folder);
    try {
      assertThat(call(api, job, SUBMIT, api.body(request)).statusCode()).isEqualTo(202);
      assertThat(call(api, other, SUBMIT, api.body(request)).body())
          .contains("another pipeline run");
      assertThat(call(api, other, SUBMIT, api.body(other.sign(request.request()))).body())
          .contains("oidc:binding");
      assertThat(call(api, other, own, "").statusCode()).isEqualTo(404);
      assertThat(call(api, foreign, own, "").statusCode()).isEqualTo(401);
      assertThat(call(api, job, "/v1/status", "").statusCode()).isEqualTo(404);
      String list = SUBMIT + "?size=" + DOCUMENT.length;
      assertThat(call(api, job, list, "").body()).contains(request.id().hex());
      assertThat(call(api, other, list, "").body()).isEqualTo("{\"requests\":[]}");

      api.ahead(Duration.ofHours(2));
      assertThat(call(api, job, own, "").body()).contains("oidc:call");
      ahead = Duration.ofHours(2);
      assertThat(ApiFixture.json(call(api, job, own + "?wait=30", "")).path("state").asText())
          .isEqualTo("signed");
      assertThat(call(api, job, SUBMIT, api.body(job.request(DOCUMENT, now.plusSeconds(1)))).body())
          .contains("oidc:expired");
      assertThat(call(api, job, "/v1/records/0", "").body()).contains("oidc:expired");
      assertThat(call(api, job, list, "").body()).contains("oidc:expired");
      assertThat(
              call(
                      api,
                      issuer.job(made.ring(), now.plus(ahead), Map.of()),
                      SUBMIT,
                      api.body(request))
                  .statusCode())
          .isEqualTo(200);

      // The signature outlasts the request's validity and the issuer's key, but only for its run.
      ahead = Duration.ofDays(2);
      api.ahead(ahead);
      MockIssuer.Job late = issuer.job(made.ring(), now.plus(ahead), Map.of());
      assertThat(call(api, late, SUBMIT, api.body(request)).statusCode()).isEqualTo(200);
      MockIssuer rotated = new MockIssuer();
      rotated.register(made, made.ring());
      late = rotated.job(made.ring(), now.plus(ahead), Map.of());
      assertThat(
              ApiFixture.json(call(api, late, SUBMIT, api.body(request)))
                  .path("signature")
                  .asText())
          .isNotEmpty();
      MockIssuer.Job stranger = rotated.job(made.ring(), now.plus(ahead), Map.of("run_id", "2"));
      assertThat(call(api, stranger, SUBMIT, api.body(request)).statusCode()).isEqualTo(422);
    } finally {
      api.end();
    }
  }

  @Test
  void theCertificateInItsPartyEntryIdentifiesNobody() throws Exception {
    new MockIssuer().register(made, made.ring());
    Certificate[] chain = {made.ring().party(MockIssuer.REQUESTER).orElseThrow().tls()};
    SSLSession session =
        (SSLSession)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {SSLSession.class},
                (self, method, arguments) -> chain);
    Peer peer = new Peer(InetAddress.getLoopbackAddress(), Optional.of(session), () -> {});
    Request request = Request.of("GET", SUBMIT, List.of(), Body.of(Octets.EMPTY), peer);

    assertThatThrownBy(() -> ClientIdentity.requester(request, made.ring()))
        .hasMessageContaining("only with an OIDC token");
  }
}
