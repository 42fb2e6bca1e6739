package io.countersign.client.ca.internal.acme;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.RSAKey;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.internal.text.Printable;
import java.nio.charset.StandardCharsets;
import java.security.PublicKey;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.RSAKeyGenParameterSpec;
import java.text.ParseException;
import java.util.List;
import java.util.Set;

/** The public key of an ACME account or, for a revocation, of a certificate. */
public record AccountKey(JWK jwk, PublicKey key) {
  /** The signature algorithms that are accepted. */
  static final List<String> ALGORITHMS = List.of("ES256", "ES384", "ES512", "RS256");

  /**
   * Reads a JWK, and keeps only the key in its one encoding.
   *
   * @throws AcmeException {@code badPublicKey}
   */
  public static AccountKey parse(String json) {
    try {
      JWK given = JWK.parse(json);
      if (!given.isPrivate() && given instanceof RSAKey rsa) {
        RSAPublicKey key = rsa.toRSAPublicKey();
        int bits = key.getModulus().bitLength();
        if (bits >= 2048
            && bits <= 8192
            && key.getPublicExponent().equals(RSAKeyGenParameterSpec.F4)) {
          return new AccountKey(new RSAKey.Builder(key).build(), key);
        }
      }
      if (!given.isPrivate()
          && given instanceof ECKey ec
          && Set.of(Curve.P_256, Curve.P_384, Curve.P_521).contains(ec.getCurve())) {
        return new AccountKey(
            new ECKey.Builder(ec.getCurve(), ec.toECPublicKey()).build(), ec.toECPublicKey());
      }
    } catch (ParseException | JOSEException | RuntimeException e) {
      throw AcmeException.of("badPublicKey", "the key is no valid JWK: " + Printable.cause(e));
    }
    throw AcmeException.of(
        "badPublicKey",
        "use a public key on P-256, P-384 or P-521, or of RSA with 2048 to 8192 bits and the exponent 65537");
  }

  /** Returns the JWK in the form of RFC 7638. */
  public String json() {
    return new String(Json.write(jwk.getRequiredParams()), StandardCharsets.US_ASCII);
  }

  /** Returns the SHA-256 thumbprint of RFC 7638, in base64url. */
  public String thumbprint() {
    try {
      return jwk.computeThumbprint().toString();
    } catch (JOSEException e) {
      throw new IllegalStateException("this Java runtime lacks SHA-256", e);
    }
  }

  /** Requires that this key signed the message. */
  public void verify(AcmeMessage message) {
    if (!ALGORITHMS.contains(message.header("alg"))) {
      throw AcmeException.of(
          "badSignatureAlgorithm", "sign with one of " + String.join(", ", ALGORITHMS));
    }
    try {
      if (message.isSignedBy(
          key instanceof RSAPublicKey rsa
              ? new RSASSAVerifier(rsa)
              : new ECDSAVerifier((ECPublicKey) key))) {
        return;
      }
    } catch (JOSEException e) {
      throw AcmeException.malformed("the signature's algorithm does not fit the key");
    }
    throw AcmeException.malformed("the signature does not verify with the key");
  }
}
