package io.countersign.protocol.thresholdrsa;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Validates a key's public data ({@link PublicRecord}). Public values only. */
final class RecordCheck {
  private static final int PUBLIC_EXPONENT = 65537;

  /** Supported lengths of N. */
  static final Set<Integer> MODULUS_BITS = Set.of(2048, 3072, 4096);

  private static final int D_SURPLUS_BITS = 8;

  private RecordCheck() {}

  /** Checks that all lists have their exact size and all numbers are in range. */
  static void sizes(
      BigInteger modulus,
      int publicExponent,
      Threshold threshold,
      BigInteger v,
      List<List<BigInteger>> verificationValues,
      PerfectHashFamily phf,
      List<BigInteger> pub,
      Optional<DealChain> dealChain) {
    require(modulus.signum() > 0 && modulus.testBit(0) && modulus.bitLength() > 2, "N is even");
    require(publicExponent >= 3 && (publicExponent & 1) == 1, "e is " + publicExponent);
    require(phf.threshold().equals(threshold), "the rows are for " + phf.threshold());
    require(inRange(v, modulus), "v is not in 0 to N-1");
    int k = phf.size();
    require(verificationValues.size() == k, "need verification values of " + k + " rows");
    for (List<BigInteger> row : verificationValues) {
      require(row.size() == phf.parts(), "need " + phf.parts() + " values per row");
      require(row.stream().allMatch(value -> inRange(value, modulus)), "a value exceeds N-1");
    }
    require(pub.size() == k, "need " + k + " public remainders, got " + pub.size());
    dealChain.ifPresent(chain ->
        require(
            chain.hasSize(k, threshold.t()),
            "the dealer's proofs have the wrong number of rows or steps"));
  }

  /** Requires N of exactly 2048, 3072 or 4096 bits and e = 65537. */
  static void policy(PublicRecord record) {
    require(
        MODULUS_BITS.contains(record.modulusBits()),
        "N has " + record.modulusBits() + " bits, need 2048, 3072 or 4096");
    require(
        record.publicExponent() == PUBLIC_EXPONENT,
        "e is " + record.publicExponent() + ", need " + PUBLIC_EXPONENT);
  }

  /** Checks the fixed fields and the verification base, and that the shares combine to d. */
  static void numbers(PublicRecord record, ValueGroup group) {
    // Two primes that are 3 mod 4 give N = 1 mod 4. For plain, N may be 1 or 3 mod 4.
    require(
        record.family() == Family.PLAIN || (record.modulus().intValue() & 3) == 1,
        "N is not 1 mod 4");
    constants(record);
    require(
        record.v().equals(VerificationBase.derive(group, record.publicExponent())),
        "v is not the value derived from N and e");
    requireElement(record.v(), group);
    for (List<BigInteger> row : record.verificationValues()) {
      row.forEach(value -> requireElement(value, group));
    }
    switch (record.family()) {
      case ADD, PLAIN -> checkSums(record, group);
      case MULT -> checkChain(record, group);
      case POLY, POLYZ -> PolynomialCheck.check(record, group);
      case FROST -> FrostRecords.check(record);
    }
  }

  /** Checks epoch, sigma, Delta, the lengths and the bounds of the public remainders. */
  static void constants(PublicRecord record) {
    boolean reshared = record.epoch() > 0;
    require(record.epoch() >= 0, "epoch is " + record.epoch());
    switch (record.family()) {
      case MULT, POLY -> {
        require(!reshared, "epoch is " + record.epoch() + ", this family has only epoch 0");
        dealtConstants(record);
      }
      case ADD, PLAIN -> dealtConstants(record);
      case POLYZ -> polynomialConstants(record);
      case FROST -> throw new IllegalArgumentException("not an RSA key");
    }
    BigInteger e = BigInteger.valueOf(record.publicExponent());
    require(record.delta().shiftLeft(1).gcd(e).equals(BigInteger.ONE), "e has a factor up to n");
    require(record.sigma().gcd(e).equals(BigInteger.ONE), "e and sigma have a common factor");
    if (reshared || record.family() == Family.POLYZ) {
      int bits = ReshareSizes.pubBits(record.shareBits(), record.delta());
      require(
          record.pub().stream().allMatch(pub -> pub.bitLength() <= bits),
          "a public remainder exceeds " + bits + " bits");
    } else {
      require(
          record.pub().stream().allMatch(pub -> pub.signum() == 0), "a public remainder is not 0");
    }
  }

  /** Checks the dealer's constants, of which an additive resharing changes only shareBits. */
  private static void dealtConstants(PublicRecord record) {
    require(record.sigma().equals(BigInteger.ONE), "sigma is not 1");
    boolean isPolynomial = record.family().isPolynomial();
    BigInteger delta = isPolynomial ? Interpolation.delta(record.threshold().n()) : BigInteger.ONE;
    require(record.delta().equals(delta), "delta is not " + (isPolynomial ? "n!" : "1"));
    int bits = record.modulusBits();
    int dBits = bits + D_SURPLUS_BITS;
    requireBits("dBits", record.dBits(), dBits, dBits);
    if (record.epoch() == 0) {
      requireBits("shareBits", record.shareBits(), bits, bits);
    } else {
      // A share is the sum of the parts of 2 to 16 sources.
      int part = dBits + ReshareSizes.HIDING_BITS;
      int sources = ReshareSizes.bits(PerfectHashFamily.DEVICES_MAX);
      String name = "epoch is " + record.epoch() + ", but shareBits";
      requireBits(name, record.shareBits(), part + 2, part + sources);
    }
  }

  private static void polynomialConstants(PublicRecord record) {
    int devicesMax = Interpolation.devicesOf(record.delta());
    require(devicesMax >= record.threshold().n(), "delta is not the factorial of n or more");
    BigInteger cube = record.delta().pow(3);
    BigInteger sigma = record.sigma();
    require(
        record.epoch() == 0
            ? sigma.equals(cube)
            : sigma.signum() > 0 && sigma.mod(cube).signum() == 0,
        "sigma does not fit delta");
    int dBits = record.dBits();
    if (record.epoch() == 0) {
      int dealt = record.modulusBits() + 3 * record.delta().bitLength();
      requireBits("dBits", dBits, dealt, dealt);
    } else {
      int least = record.modulusBits() + sigma.bitLength();
      requireBits("dBits", dBits, least, ReshareSizes.SHARE_BITS_MAX);
    }
    int t = record.threshold().t();
    int most =
        ReshareSizes.polynomial(BigInteger.ONE, dBits, devicesMax, t, devicesMax).shareBits();
    requireBits(
        "shareBits",
        record.shareBits(),
        ReshareSizes.polynomial(BigInteger.ONE, dBits, devicesMax, t, t).shareBits(),
        Math.min(most, ReshareSizes.SHARE_BITS_MAX));
  }

  private static void requireBits(String name, int bits, int least, int most) {
    require(
        bits >= least && bits <= most,
        name + " is " + bits + ", need " + least + (least == most ? "" : " to " + most));
  }

  /** Checks {@code (v^pub_j prod_c v_{j,c})^e = v} for every additive row. */
  private static void checkSums(PublicRecord record, ValueGroup group) {
    requireNoChain(record);
    BigInteger e = BigInteger.valueOf(record.publicExponent());
    for (int row = 0; row < record.pub().size(); row++) {
      BigInteger remainder = group.pow(record.v(), record.pub().get(row));
      BigInteger product =
          record.verificationValues().get(row).stream().reduce(remainder, group::multiply);
      require(group.pow(product, e).equals(record.v()), "the shares of a row do not add up to d");
    }
  }

  /**
   * Verifies the dealer's proofs, since verification values alone cannot show a product of
   * exponents.
   */
  private static void checkChain(PublicRecord record, ValueGroup group) {
    record
        .dealChain()
        .orElseThrow(() -> new CheckFailed("deal:chain", "the dealer's proofs are missing"))
        .verify(record, group);
  }

  static void requireNoChain(PublicRecord record) {
    require(record.dealChain().isEmpty(), "a deal chain does not belong to this family");
  }

  private static void requireElement(BigInteger value, ValueGroup group) {
    require(
        group.contains(value) && !value.equals(BigInteger.ONE),
        "v or a verification value is 1 or outside of its group");
  }

  private static boolean inRange(BigInteger value, BigInteger modulus) {
    return value.signum() >= 0 && value.compareTo(modulus) < 0;
  }

  static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new CheckFailed("record", otherwise);
    }
  }
}
