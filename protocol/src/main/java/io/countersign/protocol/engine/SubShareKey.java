package io.countersign.protocol.engine;

import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import io.countersign.protocol.thresholdrsa.SecretInteger;

/**
 * The P-256 key with which a target decrypts its sub-shares in one run of a resharing; see {@link
 * SubShareChannel}. It must serve no other purpose.
 *
 * <p>Secrets: the private key, inside the engine. Thread-safe until closed.
 */
public final class SubShareKey implements AutoCloseable {
  /** The bound of {@link #secret()} in bits, for the {@link ShareLabel} of a stored key. */
  public static final int BITS = SecretScalar.BITS;

  private final SecretInteger secret;
  private final Octets spki;

  private SubShareKey(SecretInteger secret) {
    Operands.checkSameBits(secret, BITS);
    this.secret = secret;
    this.spki =
        Octets.of(
            IdentityPublicKey.fromPoint(SecretScalar.times(secret, SecretScalar.generator()))
                .spki());
  }

  /** Generates a key inside an engine. */
  public static SubShareKey generate(SecretArithmetic engine) {
    return new SubShareKey(SecretScalar.generate(engine));
  }

  /**
   * Restores a key from its {@link #secret()}, and takes ownership of that.
   *
   * @throws IllegalArgumentException if its bound is not {@link #BITS}
   */
  public static SubShareKey of(SecretInteger secret) {
    return new SubShareKey(secret);
  }

  /** Returns the public key as SubjectPublicKeyInfo DER, 91 bytes. */
  public Octets spki() {
    return spki;
  }

  /**
   * Returns the private key for {@link VaultKey#seal(ShareLabel, SecretInteger)}. It stays owned by
   * this object.
   */
  public SecretInteger secret() {
    return secret;
  }

  /** Erases the private key as well as the engine can. Idempotent. */
  @Override
  public void close() {
    secret.close();
  }

  @Override
  public String toString() {
    return "SubShareKey[redacted]";
  }
}
