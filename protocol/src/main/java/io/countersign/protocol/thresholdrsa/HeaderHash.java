package io.countersign.protocol.thresholdrsa;

/**
 * The hash H of a session header. It identifies one attempt, and every vote, partial signature, hop
 * and proof is bound to it.
 *
 * @param octets 32 bytes
 */
public record HeaderHash(Octets octets) {
  /** Length of a header hash in bytes. */
  public static final int LENGTH = 32;

  /**
   * Checks the length.
   *
   * @throws IllegalArgumentException if it is not 32
   */
  public HeaderHash {
    if (octets.length() != LENGTH) {
      throw new IllegalArgumentException(
          "a header hash has " + LENGTH + " bytes, got " + octets.length());
    }
  }

  /** Lower-case hexadecimal. */
  @Override
  public String toString() {
    return octets.hex();
  }
}
