package io.countersign.protocol.ceremony;

import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;

/**
 * A hash commitment to a device's random seed. Devices commit before any seed is revealed, so none
 * can choose its seed to bias the combined randomness.
 */
public final class SeedCommitment {
  /** Length of a seed in bytes. */
  public static final int SEED_OCTETS = 32;

  /** Hexadecimal digits of a commitment. */
  public static final int DIGITS = 64;

  private SeedCommitment() {}

  /**
   * SHA-256 of {@code Enc("countersign/seed", ceremony, name, seed)}, hex.
   *
   * @param seed the caller wipes it
   */
  public static String of(String ceremony, String name, byte[] seed) {
    byte[] before =
        new Enc().text("countersign/seed").text(ceremony).text(name).toOctets().toByteArray();
    try {
      // Encodes the seed as Enc would, but without leaving an unwiped copy.
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      digest.update(before);
      digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(seed.length).array());
      return Octets.of(digest.digest(seed)).hex();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java runtime lacks SHA-256", e);
    }
  }
}
