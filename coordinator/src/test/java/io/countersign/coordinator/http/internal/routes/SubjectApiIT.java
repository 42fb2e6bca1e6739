package io.countersign.coordinator.http.internal.routes;

import static io.countersign.coordinator.http.internal.routes.ApiFixture.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.countersign.coordinator.MandateSamples;
import io.countersign.coordinator.internal.history.UsedFormats;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.testing.TestMandates;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SubjectApiIT {
  private static final TestRing RING = TestRing.shared(2, 3, 2, 2);
  private static final FileSubject FILE =
      new FileSubject("app.tar", 7, "ab12".repeat(16), "sshsig", Map.of());

  private final TestMandates samples = new TestMandates(RING, Instant.now());
  private ApiFixture api;

  @BeforeEach
  void start(@TempDir Path folder) throws Exception {
    api = new ApiFixture(RING, new byte[1], folder);
  }

  @AfterEach
  void end() throws Exception {
    api.end();
  }

  private HttpResponse<String> sign(String name, @Nullable FileSubject file) throws Exception {
    IdentitySigner key = RING.identity(TestRing.REQUESTER);
    SigningRequest request = samples.use(samples.grant(1), name).request().withSubject(file);
    SignedRequest signed = SignedRequest.sign(request, key.publicKey().serial(), key::sign);
    return api.send(
        "/v1/requests?wait=30",
        MandateSamples.body(signed, TestMandates.content(name), Map.of()),
        "");
  }

  private HttpResponse<String> batch() throws Exception {
    Batch.Entry plain = TestMandates.entry("a");
    var named =
        new Batch.Entry("b", "document", plain.alg(), 1, plain.digest(), Octets.EMPTY, FILE);
    Mandate batch = samples.of(Batch.PURPOSE, Batch.of(List.of(plain, named)));
    return api.send(
        "/v1/requests", MandateSamples.body(batch.parent(), batch.content(), Map.of()), "");
  }

  private JsonNode found(String word) throws Exception {
    return json(api.send("/v1/requests/history?text=" + word, "", "")).get("requests");
  }

  @Test
  void aRingOfAnyRecordVersionAnnouncesThatItTakesSubjects() throws Exception {
    assertThat(json(api.send("/v1/formats", "", "")).get("subjects").asBoolean()).isTrue();
  }

  @Test
  void aSignatureAndAnOpenBatchAreFoundByTheHashOfTheFile() throws Exception {
    assertThat(json(sign("README (SSH signature)", FILE)).get("state").asText())
        .isEqualTo("signed");
    json(sign("old.tar (SSH signature)", null));
    assertThat(batch().statusCode()).isEqualTo(202);

    JsonNode found = found(FILE.sha256());

    assertThat(found.findValuesAsText("title")).containsExactly("batch", "app.tar");
    assertThat(found.at("/1/file/size").asLong()).isEqualTo(7);
    assertThat(found("old.tar").findValuesAsText("title")).containsExactly("old.tar");
  }

  @Test
  void anotherRequesterLearnsTheFormatsOfAKey() throws Exception {
    json(sign("a", FILE));
    json(sign("b", null));

    String body = api.sendAs(TestRing.VISITOR, "GET", "/v1/requests/formats", "").body();
    assertThat(Json.read("api", body.getBytes(StandardCharsets.UTF_8), UsedFormats.class).keys())
        .isEqualTo(Map.of("main", Set.of("raw", "sshsig")));
  }
}
