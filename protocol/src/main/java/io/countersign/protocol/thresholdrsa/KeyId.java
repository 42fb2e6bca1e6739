package io.countersign.protocol.thresholdrsa;

/**
 * The id of one sharing of a key: SHA-256 over its {@link PublicRecord}. Any change to a share, the
 * epoch or a row changes the id.
 *
 * @param octets 32 bytes
 */
public record KeyId(Octets octets) {
  /** Length of a key id in bytes. */
  public static final int LENGTH = 32;

  /**
   * Checks the length.
   *
   * @throws IllegalArgumentException if it is not 32
   */
  public KeyId {
    if (octets.length() != LENGTH) {
      throw new IllegalArgumentException(
          "a key id has " + LENGTH + " bytes, got " + octets.length());
    }
  }

  /** Lower-case hexadecimal. */
  @Override
  public String toString() {
    return octets.hex();
  }
}
