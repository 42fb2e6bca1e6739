package io.countersign.client.service;

/** A key for envelope encryption. The arrays are not copied, so the caller can wipe the key. */
public final class DataKey {
  private final byte[] key;
  private final byte[] wrapped;

  DataKey(byte[] key, byte[] wrapped) {
    this.key = key;
    this.wrapped = wrapped;
  }

  /** Returns the key in clear. Do not store it. */
  public byte[] key() {
    return key;
  }

  /**
   * Returns the key's ciphertext, which {@link Operation#DECRYPT} opens. Store it with the data:
   * the service keeps no copy.
   */
  public byte[] wrapped() {
    return wrapped;
  }
}
