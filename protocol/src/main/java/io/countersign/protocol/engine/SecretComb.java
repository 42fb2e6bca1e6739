package io.countersign.protocol.engine;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.LongBuffer;
import java.util.List;

/**
 * Precomputed powers of one public base for secret exponents (see {@link CombShape}).
 *
 * <p>Timing: every lookup reads the whole table and selects an entry by masking, and every
 * exponentiation does the same multiplications, so neither time nor memory access depends on the
 * exponent. Secrets: the exponent, the selected entries and the products are in secure memory, and
 * values derived from them only in local variables. The tables are public. Thread-safe.
 */
final class SecretComb {
  private static final int TEETH = 5;
  private static final int TABLES = 8;
  private static final int ENTRIES = 1 << TEETH;

  private final Montgomery modulus;
  private final CombShape shape;
  private final int words;

  /** Indexed by table, then word, then entry, so that a lookup reads sequentially. */
  private final long[] tables;

  /**
   * Precomputes the tables.
   *
   * @param bits the greatest length of a secret
   */
  SecretComb(Montgomery modulus, BigInteger base, int bits) {
    this.modulus = modulus;
    this.shape = CombShape.of(TEETH, TABLES, bits);
    this.words = (modulus.modulus().bitLength() + Long.SIZE - 1) / Long.SIZE;
    this.tables = new long[TABLES * words * ENTRIES];
    try (Bignum number = Bignum.of(base);
        BignumContext context = BignumContext.ordinary()) {
      List<Bignum> entries = shape.entries(modulus, number, context);
      for (int i = 0; i < entries.size(); i++) {
        keep(entries.get(i), i / ENTRIES, i % ENTRIES);
      }
      entries.forEach(Bignum::close);
    }
  }

  /**
   * Stores a table entry. libcrypto skips leading zero bytes, which would affect timing, so the
   * modulus is added to such an entry if the sum fits.
   */
  private void keep(Bignum value, int table, int entry) {
    byte[] bytes = value.publicBytes(words * Long.BYTES);
    if (bytes[0] == 0) {
      BigInteger same = new BigInteger(1, bytes).add(modulus.modulus());
      if (same.bitLength() <= words * Long.SIZE) {
        bytes = Operands.fixedLength(same.toByteArray(), words * Long.SIZE);
      }
    }
    LongBuffer bigEndian = ByteBuffer.wrap(bytes).asLongBuffer();
    for (int word = 0; word < words; word++) {
      tables[(table * words + word) * ENTRIES + entry] = bigEndian.get(words - 1 - word);
    }
  }

  /**
   * Raises the base to a secret.
   *
   * @param exponent big-endian, padded to the full length of its bound
   */
  BigInteger pow(SecureBuffer exponent) {
    ByteBuffer bits = exponent.view();
    try (SecureBuffer chosen = new SecureBuffer(words * Long.BYTES);
        Bignum factor = Bignum.secure();
        Bignum power = Bignum.secure();
        Bignum one = Bignum.of(BigInteger.ONE);
        BignumContext context = BignumContext.secure()) {
      LongBuffer entry = chosen.view().order(ByteOrder.LITTLE_ENDIAN).asLongBuffer();
      modulus.enter(power, one, context);
      for (int bit = shape.step() - 1; bit >= 0; bit--) {
        modulus.multiply(power, power, power, context);
        for (int table = 0; table < TABLES; table++) {
          choose(table, place(bits, table, bit), entry);
          factor.setLittleEndian(chosen);
          modulus.multiply(power, power, factor, context);
        }
      }
      return modulus.leave(power, context);
    }
  }

  /** Selects one entry in constant time by reading them all. */
  private void choose(int table, int place, LongBuffer entry) {
    for (int word = 0; word < words; word++) {
      int from = (table * words + word) * ENTRIES;
      long kept = 0;
      for (int i = 0; i < ENTRIES; i++) {
        // All ones where i is the place, else 0.
        long mask = ((i ^ place) - 1L) >> (Long.SIZE - 1);
        kept |= tables[from + i] & mask;
      }
      entry.put(word, kept);
    }
  }

  private int place(ByteBuffer exponent, int table, int bit) {
    int place = 0;
    for (int tooth = 0; tooth < TEETH; tooth++) {
      int position = shape.position(tooth, table, bit);
      int octet = exponent.capacity() - 1 - position / Byte.SIZE;
      // The exponent's padded length is public, so this branch is safe.
      int value = octet < 0 ? 0 : exponent.get(octet) >> (position % Byte.SIZE) & 1;
      place |= value << tooth;
    }
    return place;
  }
}
