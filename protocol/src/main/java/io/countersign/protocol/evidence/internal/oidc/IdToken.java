package io.countersign.protocol.evidence.internal.oidc;

import static io.countersign.protocol.evidence.internal.oidc.TokenClaims.require;

import io.countersign.protocol.engine.IdentityPublicKey;
import io.countersign.protocol.evidence.OidcIdentity;
import java.math.BigInteger;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;

/** An OpenID Connect ID token, signed with RS256. Secrets: the signature. */
public final class IdToken {
  public static final int MAX_CHARS = 8 * 1024;

  static final String TOO_LONG =
      "the token is too long: it may have 8 KiB, and must fit into a request of 12 KiB with its proof and the note. Have its issuer leave out claims, such as groups";

  final BigInteger signature;
  private final TokenClaims claims;

  private IdToken(TokenClaims claims, BigInteger signature) {
    this.claims = claims;
    this.signature = signature;
  }

  /**
   * Parses a token without verifying it.
   *
   * @throws EvidenceException {@code oidc:token}
   */
  public static IdToken parse(String text) {
    require(
        !text.isEmpty(),
        TokenClaims.MALFORMED,
        "the token is empty: check that the job is given one, on GitLab by id_tokens");
    require(text.length() <= MAX_CHARS, TokenClaims.MALFORMED, TOO_LONG);
    String[] parts = text.split("\\.", -1);
    require(
        parts.length == 3
            && Arrays.stream(parts)
                .allMatch(part -> part.matches("[\\w-]+") && part.length() % 4 != 1),
        TokenClaims.MALFORMED,
        "this is not an ID token: expected three parts in base64url, joined by dots, and nothing else");
    Base64.Decoder base64 = Base64.getUrlDecoder();
    return new IdToken(
        new TokenClaims(base64.decode(parts[0]), base64.decode(parts[1])),
        new BigInteger(1, base64.decode(parts[2])));
  }

  /** Returns the claims, unverified. */
  public TokenClaims claims() {
    return claims;
  }

  /**
   * Verifies issuer, signature, audience, required claims and time.
   *
   * @throws EvidenceException with a check that starts with {@code oidc:}
   */
  public void verify(OidcIdentity identity, String audience, Instant now) {
    require(
        isSignedBy(new BigInteger(claims.keyIn(identity), 16)),
        "oidc:signature",
        "the issuer did not sign this token");
    claims.requireFor(identity, audience);
    claims.requireValidAt(now.getEpochSecond());
  }

  boolean isSignedBy(BigInteger modulus) {
    return signature.compareTo(modulus) < 0
        && signature.modPow(IssuerKeys.EXPONENT, modulus).equals(claims.encoded(modulus));
  }

  /**
   * @param moduli issuers' keys in hex, from any source
   * @throws EvidenceException {@code oidc:key} if none of them signed the token
   */
  public static JobCredential credential(
      IdToken token, List<String> moduli, IdentityPublicKey key) {
    BigInteger modulus =
        moduli.stream()
            .filter(IssuerKeys::isModulus)
            .map(hex -> new BigInteger(hex, 16))
            .filter(token::isSignedBy)
            .findFirst()
            .orElseThrow(token.claims()::unpinned);
    return new JobCredential(
        key,
        token.claims(),
        SignatureProof.create(
            modulus, token.signature, JobCredential.statement(key, token.claims())));
  }
}
