package io.countersign.protocol.engine;

import java.util.Arrays;
import java.util.function.UnaryOperator;

/**
 * A P-256 private key for ECDH: either a party's long-term key, listed in the configuration record,
 * or an ephemeral key for one channel. {@link SessionKey} derives channel keys from it.
 *
 * <p>Secrets: the private scalar. With libcrypto it is off the heap; otherwise erasure is not
 * guaranteed. Thread-safe until closed.
 */
public abstract sealed class AgreementKey implements AutoCloseable
    permits OpensslAgreementKey, HeapAgreementKey, CardAgreementKey {
  private final IdentityPublicKey publicKey;

  AgreementKey(IdentityPublicKey publicKey) {
    this.publicKey = publicKey;
  }

  /**
   * Loads a private key into the best available implementation.
   *
   * @param pem an unencrypted PKCS#8 {@code PRIVATE KEY} block in PEM; the caller wipes it
   * @throws IllegalArgumentException if it is not a P-256 key in that form
   */
  public static AgreementKey fromPem(byte[] pem) {
    byte[] scalar = PrivateKeyFile.p256Scalar(pem);
    try {
      return LibcryptoAgreement.USABLE
          ? OpensslAgreementKey.of(scalar)
          : new HeapAgreementKey(scalar);
    } finally {
      Arrays.fill(scalar, (byte) 0);
    }
  }

  /** Generates an ephemeral key from the implementation's own secure random source. */
  public static AgreementKey fresh() {
    return LibcryptoAgreement.USABLE ? OpensslAgreementKey.generate() : HeapAgreementKey.generate();
  }

  /**
   * Wraps a key on a card. With {@link SessionKey} it can only send, beside its {@link #ephemeral}.
   *
   * @param ecdh maps a peer's SubjectPublicKeyInfo to the raw shared secret
   */
  public static AgreementKey onCard(byte[] spki, UnaryOperator<byte[]> ecdh) {
    return new CardAgreementKey(spki, ecdh);
  }

  /** Generates an ephemeral key that {@link SessionKey#toRecipient} can combine with this one. */
  public AgreementKey ephemeral() {
    return fresh();
  }

  /** Returns a copy of the public key as SubjectPublicKeyInfo DER, 91 bytes. */
  public final byte[] spki() {
    return publicKey.spki();
  }

  /**
   * Derives a key shared with a peer: HKDF-SHA256 of the ECDH secret.
   *
   * @param peer the peer's public key as SubjectPublicKeyInfo
   * @param info names the purpose; it must differ between uses
   * @return the key, which the caller closes
   * @throws IllegalArgumentException if the peer's key is not a point on P-256
   * @throws IllegalStateException if this key was closed
   */
  public abstract DerivedKey secretWith(byte[] peer, byte[] salt, byte[] info);

  /**
   * Like {@link #secretWith(byte[], byte[], byte[])}, over the concatenation of two ECDH secrets.
   *
   * @param also the private key of the second agreement; may be this key
   * @param alsoPeer the public key of the second agreement
   * @throws IllegalArgumentException if a public key is not a point on P-256, or the two private
   *     keys have different implementations
   */
  abstract DerivedKey secretWith(
      byte[] peer, AgreementKey also, byte[] alsoPeer, byte[] salt, byte[] info);

  /** Erases the private scalar as well as the implementation can. Idempotent. */
  @Override
  public abstract void close();

  /**
   * Validates a public key and returns its uncompressed point. P-256 has prime order, so every
   * point on the curve other than infinity is safe to multiply.
   *
   * @throws IllegalArgumentException for a point off the curve, infinity or any other encoding
   */
  static byte[] point(byte[] spki) {
    return IdentityPublicKey.fromSpki(spki).point();
  }

  static IllegalArgumentException mixed() {
    return new IllegalArgumentException("both keys must be of one implementation");
  }

  static IllegalStateException closed() {
    return new IllegalStateException("agreement key was closed");
  }

  @Override
  public final String toString() {
    return "AgreementKey[" + publicKey.serial() + ", redacted]";
  }
}
