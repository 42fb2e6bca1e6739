package io.countersign.protocol.thresholdrsa;

/**
 * A sharing family: the scheme by which a private exponent is split among devices, and the group in
 * which they compute.
 */
public enum Family {
  /**
   * Multiplicative shares over the rows of a perfect hash family, for serial mode. Needs safe
   * primes.
   */
  MULT("mult", SigningMode.SERIAL, true),
  /** Additive shares over the rows of a perfect hash family, for parallel mode. */
  ADD("add", SigningMode.PARALLEL, true),
  /**
   * Like {@link #ADD}, for an imported key with a prime that is 1 modulo 4. Such a modulus has no
   * public test for squares, so a device's value may be any unit modulo N.
   */
  PLAIN("plain", SigningMode.PARALLEL, false),
  /**
   * Points of one polynomial (Shoup 2000), for parallel mode. Each device holds one share, however
   * many devices there are. Needs safe primes.
   */
  POLY("poly", SigningMode.PARALLEL, true),
  /**
   * Points of one polynomial over the integers, with a public remainder, for parallel mode. A
   * resharing produces it; the dealer does not.
   */
  POLYZ("polyz", SigningMode.PARALLEL, true),

  /**
   * Points of one polynomial modulo the order of the Ed25519 group, for FROST (RFC 9591). It has no
   * dealer.
   */
  FROST("frost", SigningMode.PARALLEL, true);

  /** Above this many shares per device, a new key uses a polynomial instead. */
  private static final int ROWS_MAX = 64;

  private final String label;
  private final SigningMode mode;
  private final boolean robust;

  Family(String label, SigningMode mode, boolean robust) {
    this.label = label;
    this.mode = mode;
    this.robust = robust;
  }

  /** Returns the default family of a new key for parallel mode. */
  public static Family forParallel(Threshold threshold) {
    return threshold.n() <= PerfectHashFamily.DEVICES_MAX
            && PerfectHashFamily.of(threshold).size() <= ROWS_MAX
        ? ADD
        : POLY;
  }

  /** Returns the name used in hashes and stored data. */
  public String label() {
    return label;
  }

  /** Returns true if each device holds one point of a polynomial, not one share per row. */
  public boolean isPolynomial() {
    return this == POLY || this == POLYZ || this == FROST;
  }

  /** Returns the signing mode that these shares support. */
  public SigningMode mode() {
    return mode;
  }

  /**
   * Returns true if a wrong value can never have a valid proof. Otherwise a value that is wrong by
   * a factor of small order can pass, and an attempt can fail with no device to blame.
   */
  public boolean robust() {
    return robust;
  }

  /**
   * Returns the family with this label.
   *
   * @throws IllegalArgumentException if there is none
   */
  public static Family fromLabel(String label) {
    for (Family family : values()) {
      if (family.label.equals(label)) {
        return family;
      }
    }
    throw new IllegalArgumentException(
        "unknown family " + label + ", need mult, add, plain, poly, polyz or frost");
  }
}
