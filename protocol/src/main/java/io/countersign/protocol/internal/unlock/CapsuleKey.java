package io.countersign.protocol.internal.unlock;

import io.countersign.protocol.engine.DerivedKey;
import io.countersign.protocol.thresholdrsa.Octets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The AES-256-GCM key that a capsule protects: {@code K = HKDF-SHA256(salt = SHA-256(group id), ikm
 * = r || local, info = label)}. It encrypts one message, so the nonce is 0.
 */
public final class CapsuleKey implements AutoCloseable {
  private static final String HMAC = "HmacSHA256";
  private static final int NONCE_BYTES = 12;

  private final DerivedKey key;
  private final byte[] label;

  /**
   * Derives the key.
   *
   * @param root r; the caller wipes it
   * @param local a secret of the capsule's maker, so that r alone opens nothing
   */
  public CapsuleKey(Octets groupId, Octets label, byte[] root, Octets local) {
    this.label = label.toByteArray();
    byte[] extracted;
    try {
      Mac mac = Mac.getInstance(HMAC);
      mac.init(new SecretKeySpec(groupId.sha256().toByteArray(), HMAC));
      mac.update(root);
      extracted = mac.doFinal(local.toByteArray());
    } catch (GeneralSecurityException missing) {
      throw new IllegalStateException("every JDK has " + HMAC, missing);
    }
    byte[] firstBlock = Arrays.copyOf(this.label, this.label.length + 1);
    firstBlock[this.label.length] = 1;
    try (DerivedKey pseudorandom = DerivedKey.of(extracted)) {
      this.key = pseudorandom.next(firstBlock);
    } finally {
      Arrays.fill(extracted, (byte) 0);
    }
  }

  /** Encrypts the one message, which the caller wipes. */
  public Octets seal(byte[] plain) {
    return Octets.of(key.seal(nonce(), label, plain));
  }

  /** Returns the message, which the caller wipes; empty if authentication fails. */
  public Optional<byte[]> open(Octets sealed) {
    return key.open(nonce(), label, sealed.toByteArray());
  }

  /** Returns the nonce for a key that is used once. */
  static byte[] nonce() {
    return new byte[NONCE_BYTES];
  }

  @Override
  public void close() {
    key.close();
  }
}
