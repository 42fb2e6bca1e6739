package io.countersign.protocol.thresholdrsa;

import java.util.List;
import java.util.stream.IntStream;

/**
 * Any {@code t} of the {@code n} signing devices can sign; {@code t - 1} of them cannot.
 *
 * @param t devices needed, {@code 2 <= t <= n}
 * @param n devices that hold shares, at most {@value #DEVICES_MAX}
 */
public record Threshold(int t, int n) {
  /**
   * The most devices of a key. Beyond this, the coefficients of a polynomial sharing become
   * impractically large.
   */
  public static final int DEVICES_MAX = 255;

  /**
   * Checks the bounds.
   *
   * @throws IllegalArgumentException if they do not hold
   */
  public Threshold {
    if (t < 2 || t > n || n > DEVICES_MAX) {
      throw new IllegalArgumentException(
          "need 2 <= t <= n <= " + DEVICES_MAX + ", got t=" + t + " n=" + n);
    }
  }

  /**
   * All sets of t devices that can sign, each with its indices from 1, ascending.
   *
   * @throws IllegalStateException for more than {@link PerfectHashFamily#DEVICES_MAX} devices:
   *     there are too many sets
   */
  public List<List<Integer>> signers() {
    if (n > PerfectHashFamily.DEVICES_MAX) {
      throw new IllegalStateException("too many signer sets to list for " + this);
    }
    return IntStream.range(0, 1 << n)
        .filter(set -> Integer.bitCount(set) == t)
        .mapToObj(set ->
            IntStream.rangeClosed(1, n)
                .filter(device -> (set >> (device - 1) & 1) == 1)
                .boxed()
                .toList())
        .toList();
  }

  /**
   * Returns signer sets for testing a key: all of them or, if those are too many, n sets of
   * consecutive devices, so that every device is in t of them.
   */
  public List<List<Integer>> trials() {
    if (n <= PerfectHashFamily.DEVICES_MAX) {
      return signers();
    }
    return IntStream.range(0, n)
        .mapToObj(first ->
            IntStream.range(first, first + t).map(i -> i % n + 1).sorted().boxed().toList())
        .toList();
  }

  /** Returns a text such as {@code 3-of-5}. */
  @Override
  public String toString() {
    return t + "-of-" + n;
  }
}
