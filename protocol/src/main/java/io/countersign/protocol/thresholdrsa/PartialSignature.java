package io.countersign.protocol.thresholdrsa;

import java.math.BigInteger;

/**
 * One device's result in parallel mode: {@code y = u^a} in the key's group, or {@code (u^Delta)^a}
 * for a polynomial. An instance is unverified until the {@link Combiner} checks it. Not secret.
 *
 * @param device index of the device, from 1, taken from the authenticated channel
 * @param y the value
 */
public record PartialSignature(int device, BigInteger y) {
  /**
   * Checks the index.
   *
   * @throws IllegalArgumentException if the index is below 1
   */
  public PartialSignature {
    if (device < 1) {
      throw new IllegalArgumentException("devices count from 1, got " + device);
    }
  }

  /**
   * Decodes a partial signature.
   *
   * @param octets exactly {@code record.modulusOctets()} bytes
   * @throws CheckFailed {@code partial:length}
   */
  public static PartialSignature decode(PublicRecord record, int device, Octets octets) {
    return new PartialSignature(device, record.decodeElement("partial:length", octets));
  }

  /** Encodes y at the length of the modulus. */
  public Octets encode(PublicRecord record) {
    return record.encodeElement(y);
  }
}
