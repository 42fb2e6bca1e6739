package io.countersign.service.internal.logon;

import com.fasterxml.jackson.databind.JsonNode;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.util.Base64URL;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.oidc.IdToken;
import io.countersign.service.internal.policy.Workload;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * A workload's ID token. Unlike a CI job's {@link IdToken}, it enters no evidence, so it need not
 * be signed with RSA. Failures are {@link Rejected}. Secrets: the signature.
 */
final class WorkloadToken {
  private final String[] parts;
  private final JsonNode header;
  private final JsonNode claims;

  /** Its message is for the caller, who may be a stranger until the signature is verified. */
  static final class Rejected extends Exception {
    private static final long serialVersionUID = 1L;

    Rejected(String message) {
      super(message);
    }
  }

  /** Parses a token without verifying it. */
  WorkloadToken(String text) throws Rejected {
    require(
        text.length() <= IdToken.MAX_CHARS,
        "the token is longer than the limit of 8 KiB: have its issuer leave out claims, such as groups");
    parts = text.split("\\.", -1);
    require(
        parts.length == 3 && Stream.of(parts).allMatch(part -> part.matches("[\\w-]+")),
        "this is no ID token, which has three parts in base64url, joined by dots: check the token's file");
    header = json(parts[0]);
    claims = json(parts[1]);
    require(
        List.of("RS256", "ES256").contains(algorithm()) && !header.has("crit"),
        "the token must be signed with RS256 or ES256, without critical extensions: set that at its issuer");
    require(
        isTime("iat") && isTime("exp") && (!claims.has("nbf") || isTime("nbf")),
        "the token must state iat and exp, and all times in seconds: use an ID token that expires");
  }

  private static JsonNode json(String part) throws Rejected {
    try {
      return Json.read("token", new Base64URL(part).decode(), JsonNode.class);
    } catch (EvidenceException quotesTheToken) {
      throw new Rejected("this is no ID token, whose parts hold JSON: check the token's file");
    }
  }

  private boolean isTime(String name) {
    JsonNode time = claims.path(name);
    return time.isNumber() && time.asDouble() >= 0 && time.asDouble() <= SigningRequest.LAST_SECOND;
  }

  private String algorithm() {
    return header.path("alg").asText();
  }

  /** Returns the token's end, in epoch seconds. */
  long expires() {
    return claims.path("exp").asLong();
  }

  boolean namesIssuerOf(Workload workload) {
    return claims.path("iss").asText().equals(workload.identity().issuer());
  }

  boolean isSignedByPinnedKeyOf(Workload workload) {
    String modulus = workload.identity().keys().get(header.path("kid").asText());
    return modulus != null
        && isSignedBy(
            new RSAKey.Builder(Base64URL.encode(new BigInteger(modulus, 16)), new Base64URL("AQAB"))
                .build());
  }

  boolean isSignedByOneOf(List<JWK> keys) {
    return keys.stream()
        .filter(key -> !header.has("kid") || header.path("kid").asText().equals(key.getKeyID()))
        .anyMatch(this::isSignedBy);
  }

  private boolean isSignedBy(JWK key) {
    try {
      JWSVerifier verifier =
          key instanceof ECKey ec ? new ECDSAVerifier(ec) : new RSASSAVerifier(key.toRSAKey());
      return verifier.verify(
          new JWSHeader(JWSAlgorithm.parse(algorithm())),
          (parts[0] + "." + parts[1]).getBytes(StandardCharsets.US_ASCII),
          new Base64URL(parts[2]));
    } catch (JOSEException keyOfAnotherAlgorithm) {
      return false;
    }
  }

  /** Checks a verified token. A second audience is refused, because that party sees the token. */
  void requireFor(Workload workload, Instant now) throws Rejected {
    require(
        values("aud").toList().equals(List.of(workload.audience())),
        "the token must have the workload's audience and no other: request it for the audience in the policy");
    require(
        workload.identity().claims().entrySet().stream()
            .allMatch(claim -> has(claim.getKey(), claim.getValue())),
        "the token lacks a claim of the workload: compare it with the policy");
    require(now.getEpochSecond() < expires(), "the token has expired: get a new one");
    long start = Math.max(claims.path("iat").asLong(), claims.path("nbf").asLong());
    require(
        now.getEpochSecond() >= start - SignedRequest.CLOCK_SKEW_SECONDS,
        "the token is not valid yet: check the clocks");
  }

  private boolean has(String name, String wanted) {
    return values(name)
        .anyMatch(value ->
            wanted.endsWith("*")
                ? value.startsWith(wanted.substring(0, wanted.length() - 1))
                : value.equals(wanted));
  }

  /** Returns a claim's value, or each one of a list. A name may be a JSON Pointer. */
  private Stream<String> values(String name) {
    JsonNode claim = name.startsWith("/") ? claims.at(name) : claims.path(name);
    return (claim.isArray() ? StreamSupport.stream(claim.spliterator(), false) : Stream.of(claim))
        .map(one ->
            one.isTextual() || one.isIntegralNumber() || one.isBoolean() ? one.asText() : "");
  }

  private static void require(boolean holds, String otherwise) throws Rejected {
    if (!holds) {
      throw new Rejected(otherwise);
    }
  }
}
