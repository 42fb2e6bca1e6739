package io.countersign.protocol.engine;

import java.lang.ref.Cleaner;
import java.lang.ref.Reference;
import java.math.BigInteger;
import java.util.List;

/**
 * Precomputed powers of one base for public exponents, which cut an exponentiation to a fifth (see
 * {@link CombShape}). The native memory is freed on close or garbage collection. Not constant-time.
 * Thread-safe until closed.
 */
final class PublicComb implements AutoCloseable {
  private static final Cleaner CLEANER = Cleaner.create();

  private final Montgomery modulus;
  private final CombShape shape;
  private final List<Bignum> entries;
  private final Cleaner.Cleanable freeing;

  /**
   * Precomputes the tables.
   *
   * @param sign has the sign of all future exponents
   * @throws IllegalArgumentException if the sign is negative and the base has no inverse
   */
  PublicComb(Montgomery modulus, BigInteger base, BigInteger sign, CombShape shape) {
    this.modulus = modulus;
    this.shape = shape;
    try (Bignum number = modulus.signed(base, sign);
        BignumContext context = BignumContext.ordinary()) {

      this.entries = shape.entries(modulus, number, context);
    }
    List<Bignum> owned = entries;
    this.freeing = CLEANER.register(this, () -> owned.forEach(Bignum::close));
  }

  /** Returns the power for an exponent's absolute value, which must fit the shape. */
  BigInteger pow(BigInteger exponent) {
    try (Bignum power = Bignum.ordinary();
        BignumContext context = BignumContext.ordinary()) {
      power.copy(entries.get(0));
      boolean isOne = true;
      for (int bit = shape.step() - 1; bit >= 0; bit--) {
        if (!isOne) {
          modulus.multiply(power, power, power, context);
        }
        for (int table = 0; table < shape.tables(); table++) {
          int place = place(exponent, table, bit);
          if (place != 0) {
            modulus.multiply(power, power, entries.get((table << shape.teeth()) + place), context);
            isOne = false;
          }
        }
      }
      return modulus.leave(power, context);
    } finally {
      Reference.reachabilityFence(this);
    }
  }

  private int place(BigInteger exponent, int table, int bit) {
    int place = 0;
    for (int tooth = 0; tooth < shape.teeth(); tooth++) {
      place |= exponent.testBit(shape.position(tooth, table, bit)) ? 1 << tooth : 0;
    }
    return place;
  }

  @Override
  public void close() {
    freeing.clean();
  }
}
