package io.countersign.protocol.engine;

import io.countersign.protocol.thresholdrsa.SecretInteger;
import java.util.Arrays;

/**
 * The key that encrypts a device's share files (I1). It is derived once from the passphrase, so
 * that scrypt runs only once for all shares.
 *
 * <p>Secrets: the key, and each share while it is encrypted or decrypted. With the openssl engine
 * both stay in native memory; with the others they pass through arrays that are wiped. Thread-safe
 * until closed.
 */
public sealed interface VaultKey extends AutoCloseable permits OpensslVaultKey, HeapVaultKey {

  /**
   * Encrypts a share into a file that can be opened with the passphrase alone.
   *
   * @param label the share's metadata, authenticated with the ciphertext
   * @param share big-endian, unsigned, below {@code 2^label.bits()}; the caller wipes it
   * @return the file's contents, format {@code CSSH} version 1
   * @throws IllegalArgumentException if the share does not fit in its bits
   * @throws IllegalStateException if this key was closed
   */
  byte[] seal(ShareLabel label, byte[] share);

  /**
   * Encrypts a share that is inside this vault's engine. With the openssl engine it does not pass
   * through the heap.
   *
   * @throws IllegalArgumentException if the share's bound is not {@code label.bits()}
   * @throws IllegalStateException if this key or the share was closed
   */
  default byte[] seal(ShareLabel label, SecretInteger share) {
    Operands.checkSameBits(share, label.bits());
    byte[] bytes = SecretSealing.onHeap(share);
    try {
      return seal(label, bytes);
    } finally {
      Arrays.fill(bytes, (byte) 0);
    }
  }

  /**
   * Decrypts a share file straight into the engine.
   *
   * @throws ShareFileException.Damaged naming key and row, if the file is corrupt or was altered
   * @throws ShareFileException.NotReadable if it is not a share file, has an unknown version or
   *     belongs to another vault
   * @throws IllegalStateException if this key was closed
   */
  SecretInteger open(byte[] file);

  /**
   * Like {@link #open(byte[])}, but requires the expected label, because files of one vault could
   * be swapped without invalidating their tags.
   *
   * @throws ShareFileException.Damaged also if the file holds another share
   */
  default SecretInteger open(byte[] file, ShareLabel expected) {
    ShareLabel found = ShareSealing.labelOf(file);
    if (!found.equals(expected)) {
      throw new ShareFileException.Damaged(
          "share of row "
              + expected.row()
              + " ("
              + expected.family()
              + ") of key "
              + expected.keyId(),
          "in its place is " + found);
    }
    return open(file);
  }

  /** Erases the key as well as the engine can; later use throws. Idempotent. */
  @Override
  void close();
}
