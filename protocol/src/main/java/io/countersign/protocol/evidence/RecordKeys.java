package io.countersign.protocol.evidence;

import io.countersign.protocol.engine.FastProvider;
import io.countersign.protocol.engine.IdentityPublicKey;
import io.countersign.protocol.evidence.internal.form.Memo;
import io.countersign.protocol.internal.x509.CertificateParser;
import io.countersign.protocol.thresholdrsa.Octets;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.Provider;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.RSAPublicKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.Arrays;
import java.util.Optional;

/**
 * Parses the hex-encoded public keys and certificates of current or prospective ring members.
 * Failures use the check code {@code ring-record}.
 */
public final class RecordKeys {
  private static final int MIN_CARD_BITS = 2048;
  private static final int MIN_EXPONENT_BITS = 16;

  /** A cache, because converting a key for the provider costs more than verifying with it. */
  private static final Memo<RSAPublicKey, PublicKey> TRANSLATED =
      new Memo<>(1021, RecordKeys::translated);

  private RecordKeys() {}

  /** Parses a P-256 identity key. */
  public static IdentityPublicKey identity(String hex) {
    try {
      return IdentityPublicKey.fromSpki(Octets.ofHex(hex).toByteArray());
    } catch (IllegalArgumentException e) {
      throw new EvidenceException("ring-record", "identity key: " + e.getMessage());
    }
  }

  /** Parses a P-256 agreement key and returns its SubjectPublicKeyInfo. */
  public static Octets agreement(String name, String hex) {
    try {
      return Octets.of(IdentityPublicKey.fromSpki(Octets.ofHex(hex).toByteArray()).spki());
    } catch (IllegalArgumentException e) {
      throw new EvidenceException(
          "ring-record", "the agreement key of " + name + " cannot be read: " + e.getMessage());
    }
  }

  /** Parses a TLS certificate, which must be exactly its DER encoding. */
  public static X509Certificate certificate(String name, String hex) {
    try {
      byte[] der = Octets.ofHex(hex).toByteArray();
      X509Certificate certificate = CertificateParser.parse(der);
      // Any other encoding would be pinned but never match what a peer presents.
      if (Arrays.equals(certificate.getEncoded(), der)) {
        return certificate;
      }
      throw new EvidenceException(
          "ring-record", "the TLS certificate of " + name + " is not in plain DER encoding");
    } catch (CertificateException | IllegalArgumentException e) {
      throw new EvidenceException(
          "ring-record", "the TLS certificate of " + name + " cannot be read");
    }
  }

  /**
   * Parses a card's RSA user key: at least 2048 bits, with e odd and above 2^16 (FIPS 186-5, 5.4).
   */
  public static RSAPublicKey card(String name, String hex) {
    try {
      RSAPublicKey key =
          (RSAPublicKey)
              KeyFactory.getInstance("RSA")
                  .generatePublic(new X509EncodedKeySpec(Octets.ofHex(hex).toByteArray()));
      BigInteger e = key.getPublicExponent();
      if (key.getModulus().bitLength() < MIN_CARD_BITS
          || e.bitLength() <= MIN_EXPONENT_BITS
          || !e.testBit(0)) {
        throw new EvidenceException(
            "ring-record",
            "the user key of %s has %d bits and e = %s, needs %d bits and an odd e over 65536"
                .formatted(name, key.getModulus().bitLength(), e, MIN_CARD_BITS));
      }
      return key;
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw new EvidenceException("ring-record", "the user key of " + name + " cannot be read");
    }
  }

  /** Creates an RSA public key. */
  public static RSAPublicKey rsa(BigInteger modulus, BigInteger exponent) {
    try {
      return (RSAPublicKey)
          KeyFactory.getInstance("RSA").generatePublic(new RSAPublicKeySpec(modulus, exponent));
    } catch (GeneralSecurityException e) {
      throw new EvidenceException("ring-record", "not an RSA public key: " + e.getMessage());
    }
  }

  private static PublicKey translated(RSAPublicKey key) {
    Optional<Provider> fast = FastProvider.forVerification();
    try {
      return fast.isEmpty()
          ? key
          : (PublicKey) KeyFactory.getInstance("RSA", fast.get()).translateKey(key);
    } catch (GeneralSecurityException e) {
      return key; // Verifying with this key fails in the same way.
    }
  }

  /** Verifies an RSASSA-PKCS1-v1_5 signature with SHA-256. */
  public static boolean verifyRs256(RSAPublicKey key, byte[] octets, byte[] signature) {
    Optional<Provider> fast = FastProvider.forVerification();
    try {
      Signature verifier =
          fast.isPresent()
              ? Signature.getInstance("SHA256withRSA", fast.get())
              : Signature.getInstance("SHA256withRSA");
      verifier.initVerify(TRANSLATED.of(key));
      verifier.update(octets);
      return verifier.verify(signature);
    } catch (GeneralSecurityException e) {
      return false;
    }
  }
}
