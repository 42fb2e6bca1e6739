package io.countersign.deploy.judge;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.MessageDigest;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.spec.X509EncodedKeySpec;
import java.util.Base64;
import java.util.HexFormat;

/** What the JDK verifies here. */
final class Crypto {
  private static final int SERIAL_DIGITS = 32;

  private Crypto() {}

  static String sha256(byte[] octets) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(octets));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  /**
   * @param type {@code RSA} or {@code EC}
   * @param spki SubjectPublicKeyInfo, DER in hex
   */
  static PublicKey key(String type, String spki) {
    try {
      return KeyFactory.getInstance(type)
          .generatePublic(new X509EncodedKeySpec(HexFormat.of().parseHex(spki)));
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException("not a public key: " + e.getMessage(), e);
    }
  }

  /** First 16 octets of the hash of a key's SubjectPublicKeyInfo, hex. */
  static String serial(PublicKey key) {
    return sha256(key.getEncoded()).substring(0, SERIAL_DIGITS);
  }

  /** Whether a P-256 key signed it, 64 octets r and s. */
  static boolean isSigned(PublicKey key, byte[] message, byte[] signature) {
    return verify("SHA256withECDSAinP1363Format", key, message, signature);
  }

  /** Whether an RSA key signed a compact JWS with RS256. */
  static boolean isSigned(PublicKey key, String jws) {
    int end = jws.lastIndexOf('.');
    return end > 0
        && verify(
            "SHA256withRSA",
            key,
            jws.substring(0, end).getBytes(StandardCharsets.US_ASCII),
            Base64.getUrlDecoder().decode(jws.substring(end + 1)));
  }

  private static boolean verify(String how, PublicKey key, byte[] message, byte[] signature) {
    try {
      Signature verifier = Signature.getInstance(how);
      verifier.initVerify(key);
      verifier.update(message);
      return verifier.verify(signature);
    } catch (SignatureException e) {
      return false; // Of another length or form.
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has " + how, e);
    }
  }
}
