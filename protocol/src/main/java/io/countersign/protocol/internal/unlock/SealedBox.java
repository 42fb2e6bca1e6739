package io.countersign.protocol.internal.unlock;

import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.DerivedKey;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.Optional;

/**
 * Bytes encrypted to a P-256 public key: ECDH with a one-time key, HKDF-SHA256 and AES-256-GCM. It
 * does not identify the sender.
 *
 * @param ephemeral SubjectPublicKeyInfo of the one-time key
 * @param sealed ciphertext and tag
 */
public record SealedBox(Octets ephemeral, Octets sealed) {
  /**
   * Encrypts bytes, which the caller wipes.
   *
   * @param recipient SubjectPublicKeyInfo
   * @param context names the purpose; the same is needed to open the box
   */
  public static SealedBox seal(Octets recipient, Octets context, byte[] plain) {
    byte[] info = context.toByteArray();
    try (AgreementKey fresh = AgreementKey.fresh();
        DerivedKey key = fresh.secretWith(recipient.toByteArray(), fresh.spki(), info)) {
      return new SealedBox(
          Octets.of(fresh.spki()), Octets.of(key.seal(CapsuleKey.nonce(), info, plain)));
    }
  }

  /** Returns the bytes, which the caller wipes; empty for another key or context, or if damaged. */
  public Optional<byte[]> open(AgreementKey recipient, Octets context) {
    byte[] info = context.toByteArray();
    byte[] peer = ephemeral.toByteArray();
    try (DerivedKey key = recipient.secretWith(peer, peer, info)) {
      return key.open(CapsuleKey.nonce(), info, sealed.toByteArray());
    } catch (IllegalArgumentException notAPoint) {
      return Optional.empty();
    }
  }
}
