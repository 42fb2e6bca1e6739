package io.countersign.protocol.engine;

import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The AES-256-GCM key of a one-way channel between two parties.
 *
 * <pre>
 *   key   = HKDF-SHA256(salt, ikm = ECDH(E, R) || ECDH(S, R), info), 32 bytes   (RFC 5869)
 *   nonce = 4 zero bytes || the message number as 8 bytes, big-endian
 * </pre>
 *
 * E is the sender's ephemeral key for this channel, S the sender's agreement key and R the
 * recipient's. Message numbers must strictly increase, so no nonce is ever reused.
 *
 * <p>Secrets: the key, a {@link DerivedKey}; plaintexts are on the heap. libcrypto is also
 * preferred for speed, because nodes run with the C1 compiler, which has no intrinsics for Java's
 * AES-GCM. Thread-safe.
 */
public final class SessionKey implements AutoCloseable {
  /** Bytes that encryption adds to a message. */
  public static final int TAG_OCTETS = ShareFile.TAG_BYTES;

  private static final int NONCE_BYTES = 12;

  private final DerivedKey key;
  private long greatest;

  private SessionKey(DerivedKey key) {
    this.key = key;
  }

  /**
   * Derives a channel's key on the sender's side.
   *
   * @param ephemeral E; the caller closes it at once, so that the sender's keys cannot reveal the
   *     channel key later
   * @param own S
   * @param recipient R as SubjectPublicKeyInfo
   * @throws IllegalArgumentException if R is not a point on P-256
   */
  public static SessionKey toRecipient(
      AgreementKey ephemeral, AgreementKey own, byte[] recipient, byte[] salt, byte[] info) {
    return new SessionKey(ephemeral.secretWith(recipient, own, recipient, salt, info));
  }

  /**
   * Derives a channel's key on the recipient's side.
   *
   * @param own R
   * @param ephemeral E as SubjectPublicKeyInfo
   * @param sender S as SubjectPublicKeyInfo
   * @throws IllegalArgumentException if E or S is not a point on P-256
   */
  public static SessionKey fromSender(
      AgreementKey own, byte[] ephemeral, byte[] sender, byte[] salt, byte[] info) {
    return new SessionKey(own.secretWith(ephemeral, own, sender, salt, info));
  }

  /**
   * Encrypts a message and returns the ciphertext followed by the tag.
   *
   * @param number at least 1, and greater than every earlier number
   * @throws IllegalStateException if it is not, or the key was closed
   */
  public synchronized byte[] seal(long number, byte[] associatedData, byte[] plain) {
    if (number <= greatest) {
      throw new IllegalStateException(
          "number " + number + " is not greater than " + greatest + ", sealed before");
    }
    greatest = number;
    return key.seal(nonce(number), associatedData, plain);
  }

  /**
   * Decrypts a message; returns empty if authentication fails.
   *
   * @throws IllegalStateException if the key was closed
   */
  public Optional<byte[]> open(long number, byte[] associatedData, byte[] sealed) {
    return key.open(nonce(number), associatedData, sealed);
  }

  private static byte[] nonce(long number) {
    return ByteBuffer.allocate(NONCE_BYTES).putInt(0).putLong(number).array();
  }

  /** Erases the key as well as the implementation can. Idempotent. */
  @Override
  public void close() {
    key.close();
  }

  @Override
  public String toString() {
    return "SessionKey[redacted]";
  }
}
