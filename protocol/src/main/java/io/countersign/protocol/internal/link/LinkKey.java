package io.countersign.protocol.internal.link;

import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;

/**
 * The private operations of an RSA or P-256 key, wherever it is kept. A {@link
 * GeneralSecurityException} means that the input or the kind of key is wrong. An unavailable engine
 * throws an unchecked exception.
 */
public interface LinkKey {
  /** Uses a key of any installed JCA provider. */
  static LinkKey of(PublicKey publicKey, PrivateKey privateKey) {
    return new JcaLinkKey(publicKey, privateKey);
  }

  PublicKey publicKey();

  /** Signs with SHA-256: RSASSA-PKCS1-v1_5, or ECDSA in DER. */
  byte[] sign(byte[] message) throws GeneralSecurityException;

  /**
   * Decrypts with RSA-OAEP (SHA-256, also in MGF1). A P-256 key returns the raw ECDH secret with
   * the block, which is a SubjectPublicKeyInfo.
   */
  byte[] unwrap(byte[] block) throws GeneralSecurityException;

  /** Applies the private RSA exponent. The suites pass only ISO 9796-2 blocks that they built. */
  byte[] rawRsa(byte[] block) throws GeneralSecurityException;
}
