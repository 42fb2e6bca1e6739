package io.countersign.protocol.thresholdrsa;

import java.math.BigInteger;
import java.util.Optional;

/**
 * One device's step in serial mode: {@code y = |yIn^a|}. An instance is unverified until the next
 * {@link SerialSigner} checks it. Not secret.
 *
 * @param position position in the chain, from 1 to t
 * @param device index of the device, from 1
 * @param yIn the device's input; u for the first hop
 * @param y the device's result
 * @param proof proof of correctness; the last two hops have none unless it was requested
 */
public record Hop(
    int position, int device, BigInteger yIn, BigInteger y, Optional<ProofOfCorrectness> proof) {
  /** Returns true if the hop at this position must carry a proof, as hops 1 to t - 2 must. */
  public static boolean needsProof(int position, Threshold threshold) {
    return position <= threshold.t() - 2;
  }

  /**
   * Checks position and index.
   *
   * @throws IllegalArgumentException if one of them is below 1
   */
  public Hop {
    if (position < 1 || device < 1) {
      throw new IllegalArgumentException(
          "hops and devices count from 1, got hop " + position + " of device " + device);
    }
  }
}
