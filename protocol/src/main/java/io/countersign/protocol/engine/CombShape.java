package io.countersign.protocol.engine;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;

/**
 * Parameters of the comb method for fixed-base exponentiation (Lim and Lee, More flexible
 * exponentiation with precomputation, Crypto '94). The exponent is cut into {@code teeth * tables}
 * pieces of {@code step} bits. One bit from each of a table's {@code teeth} pieces selects a table
 * entry, so a power takes {@code tables * step} multiplications and {@code step} squarings.
 *
 * @param teeth index bits of a table, which has {@code 2^teeth} entries
 * @param tables the number of tables; more tables save squarings
 * @param step the length of a piece in bits
 */
record CombShape(int teeth, int tables, int step) {
  /** Returns the shape for exponents of up to {@code bits} bits. */
  static CombShape of(int teeth, int tables, int bits) {
    int pieces = teeth * tables;
    return new CombShape(teeth, tables, (bits + pieces - 1) / pieces);
  }

  /** Returns the position of a bit in the exponent, counting from the least significant. */
  int position(int tooth, int table, int bit) {
    return (tooth * tables + table) * step + bit;
  }

  /**
   * Computes all tables, concatenated and in Montgomery form; the caller closes the entries. Each
   * entry is the product of the powers of the base that the bits of its index select.
   */
  List<Bignum> entries(Montgomery modulus, Bignum base, BignumContext context) {
    List<Bignum> pieces = pieces(modulus, base, context);
    List<Bignum> entries = new ArrayList<>();
    try (Bignum one = Bignum.of(BigInteger.ONE)) {
      for (int table = 0; table < tables; table++) {
        int first = entries.size();
        for (int place = 0; place < 1 << teeth; place++) {
          Bignum entry = Bignum.ordinary();
          entries.add(entry);
          if (place == 0) {
            modulus.enter(entry, one, context);
          } else {
            int lowest = Integer.numberOfTrailingZeros(place);
            Bignum rest = entries.get(first + (place & (place - 1)));
            modulus.multiply(entry, rest, pieces.get(lowest * tables + table), context);
          }
        }
      }
      return entries;
    } finally {
      pieces.forEach(Bignum::close);
    }
  }

  /** {@code base^(2^(i step))} for every piece i. */
  private List<Bignum> pieces(Montgomery modulus, Bignum base, BignumContext context) {
    List<Bignum> pieces = new ArrayList<>();
    for (int piece = 0; piece < teeth * tables; piece++) {
      Bignum power = Bignum.ordinary();
      if (piece == 0) {
        modulus.enter(power, base, context);
      } else {
        power.copy(pieces.get(piece - 1));
        for (int i = 0; i < step; i++) {
          modulus.multiply(power, power, power, context);
        }
      }
      pieces.add(power);
    }
    return pieces;
  }
}
