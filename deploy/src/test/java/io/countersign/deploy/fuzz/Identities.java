package io.countersign.deploy.fuzz;

import com.nimbusds.jose.jwk.RSAKey;
import io.countersign.agent.CardException;
import io.countersign.agent.internal.AdoptedLocation;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.oidc.IdToken;
import io.countersign.protocol.evidence.internal.oidc.JobCall;
import io.countersign.protocol.evidence.internal.oidc.JobCredential;
import io.countersign.protocol.evidence.internal.oidc.JwkSets;
import io.countersign.protocol.testing.MockIssuer;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.service.internal.logon.WorkloadParts;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The fuzz targets for identities made outside the ring: CI jobs, workloads and adopted cards. */
final class Identities {
  private Identities() {}

  static Map<String, Part> parts() throws GeneralSecurityException {
    MockIssuer issuer = new MockIssuer();
    TestRing made = TestRing.of(2, 3);
    Ring ring = made.freshRing();
    issuer.register(made, ring);
    String token = issuer.token(ring, Scene.NOW, Map.of());
    String audience = JobCredential.audience(ring.genesis());
    MockIssuer.Job job = issuer.job(ring, Scene.NOW, Map.of());
    String request = job.request(Scene.DOCUMENT, Scene.NOW).jws().text();
    Part.Parser<String> workload = WorkloadParts.verifying(issuer.identity(), audience);
    return Map.of(
        "workload-token",
        Part.withHeader(token, workload).refusing(),
        "workload-claims",
        segment(Form.JSON, token, 1, workload).refusing(),
        "issuer-keys",
        issuerKeys(),
        "job-call",
        jobCall(job, ring),
        "id-token",
        Part.withHeader(
            token, text -> IdToken.parse(text).verify(issuer.identity(), audience, Scene.NOW)),
        "id-token-claims",
        segment(
            Form.JSON,
            token,
            1,
            text -> IdToken.parse(text).claims().requireValidAt(Scene.NOW.getEpochSecond())),
        "job-credential",
        segment(Form.OCTETS, request, 2, text -> SignedRequest.verified(text, ring)),
        "adopted-card",
        adoptedCard());
  }

  private static Part issuerKeys() {
    Map<String, Object> key =
        new TreeMap<>(new RSAKey.Builder(SampleKey.PUBLIC).keyID("a").build().toJSONObject());
    return Part.json(JwkSets::read, Map.of("keys", List.of(key, Map.of("kty", "EC"))));
  }

  private static Part jobCall(MockIssuer.Job job, Ring ring) {
    JobCall call = new JobCall(JobCall.VERSION, "one", "", "GET", "/", Scene.NOW.getEpochSecond());
    String signed = String.join("", call.sign(job.credential(), job.key()::sign));
    return segment(
        Form.JSON, signed, 1, text -> JobCall.verify(text, ring, "one", "GET", "/", Scene.NOW));
  }

  /** Returns a part whose input replaces one segment of a compact JWS, before its encoding. */
  private static Part segment(Form form, String jws, int index, Part.Parser<String> parser) {
    String[] segments = jws.split("\\.", -1);
    return Part.of(
        form,
        input -> {
          segments[index] = Base64.getUrlEncoder().withoutPadding().encodeToString(input);
          parser.parse(String.join(".", segments));
        },
        Base64.getUrlDecoder().decode(segments[index]));
  }

  /** Only reads the file, so no PKCS#11 library is loaded. */
  private static Part adoptedCard() {
    Map<String, Object> card =
        new TreeMap<>(Map.of("v", 1, "type", "countersign-adopted-card", "name", "dee"));
    card.put("token", "pkcs11:token=piv");
    card.put("signatureId", "02");
    card.put("userKey", Octets.of(Scene.MEMORY.card("agent-1-1").getPublic().getEncoded()).hex());
    card.put("agreementId", "03");
    card.put(
        "agreementKey",
        Octets.of(Scene.MEMORY.identity(TestRing.REQUESTER).publicKey().spki()).hex());
    return Part.file(
            Form.JSON,
            file -> Part.accepted(AdoptedLocation.in(file, said -> {}).isPresent()),
            Json.write(card))
        .refusing(CardException.class);
  }
}
