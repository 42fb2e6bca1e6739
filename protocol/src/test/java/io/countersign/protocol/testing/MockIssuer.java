package io.countersign.protocol.testing;

import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.engine.P256KeyPair;
import io.countersign.protocol.engine.P256Keys;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.OidcIdentity;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.oidc.IdToken;
import io.countersign.protocol.evidence.internal.oidc.JobBinding;
import io.countersign.protocol.evidence.internal.oidc.JobCredential;
import io.countersign.protocol.thresholdrsa.Octets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** An OIDC issuer with a key of its own, for the jobs of acme/app. */
public final class MockIssuer {
  public static final String REQUESTER = "pipeline";
  public static final String COMMIT = "c0ffee".repeat(6) + "0123";
  private static final String URL = "https://ci.example";
  private final KeyPair pair = InsecureCards.next();

  /** A job's credential with its private key. */
  public record Job(JobCredential credential, IdentitySigner key) {
    /** Returns a bound request that is valid for a day. */
    public SignedRequest request(byte[] document, Instant from) {
      return sign(
          JobBinding.bound(
              new SigningRequest(
                  1,
                  TestRing.MAIN,
                  "document",
                  "RSASSA-PKCS1-v1_5-SHA256",
                  "parallel",
                  Octets.of(document).sha256().hex(),
                  document.length,
                  "release.txt",
                  "content",
                  REQUESTER,
                  from.getEpochSecond(),
                  from.getEpochSecond() + 86_400,
                  "0".repeat(32)),
              credential));
    }

    public SignedRequest sign(SigningRequest request) {
      return JobBinding.sign(request, credential, key::sign);
    }
  }

  public OidcIdentity identity() {
    return new OidcIdentity(
        URL,
        Map.of("mock", ((RSAPublicKey) pair.getPublic()).getModulus().toString(16)),
        Map.of("repository", "acme/app", "ref", "refs/heads/*"));
  }

  /**
   * Applies the record that adds {@link #REQUESTER}, or gives it this issuer's key, and returns it.
   */
  public String register(TestRing made, Ring ring) throws GeneralSecurityException {
    RingChange change = RingChange.of(ring);
    if (ring.party(REQUESTER).isEmpty()) {
      change.put(
          new RingRecord.PartyEntry(
              REQUESTER,
              "requester",
              "",
              Octets.of(freshKey().publicKey().spki()).hex(),
              Octets.of(freshKey().publicKey().spki()).hex(),
              Octets.of(TestRing.freshCertificate(REQUESTER).getEncoded()).hex(),
              "",
              false));
    }
    return new TestPeople(made)
        .takeInVersion4(
            ring,
            change.policy(policy ->
                policy.with(
                    new AccessPolicy.Requester(
                        REQUESTER, "", List.of(TestRing.MAIN), identity()))));
  }

  /** Returns a token for five minutes, with some claims replaced. */
  public String token(Ring ring, Instant from, Map<String, ?> other)
      throws GeneralSecurityException {
    return token(JobCredential.audience(ring.genesis()), from, other);
  }

  /** The same for any audience. */
  public String token(String audience, Instant from, Map<String, ?> other)
      throws GeneralSecurityException {
    Map<String, Object> claims =
        new TreeMap<>(
            Map.of(
                "iss",
                URL,
                "aud",
                audience,
                "iat",
                from.getEpochSecond(),
                "exp",
                from.getEpochSecond() + 300,
                "repository",
                "acme/app",
                "ref",
                "refs/heads/main",
                "sha",
                COMMIT,
                "run_id",
                "1"));
    claims.putAll(other);
    Jws.Unsigned token = Jws.unsigned("RS256", "JWT", "mock", Json.write(claims));
    Signature rsa = Signature.getInstance("SHA256withRSA");
    rsa.initSign(pair.getPrivate());
    rsa.update(token.octets());
    return token.with(rsa.sign()).text();
  }

  public Job job(Ring ring, Instant from, Map<String, ?> other) throws GeneralSecurityException {
    IdentitySigner key = freshKey();
    return new Job(
        IdToken.credential(
            IdToken.parse(token(ring, from, other)),
            List.copyOf(identity().keys().values()),
            key.publicKey()),
        key);
  }

  private static IdentitySigner freshKey() {
    try (P256KeyPair pair = P256Keys.generate()) {
      return IdentitySigner.fromPem(pair.pkcs8Pem());
    }
  }
}
