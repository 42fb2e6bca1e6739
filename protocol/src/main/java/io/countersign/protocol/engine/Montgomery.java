package io.countersign.protocol.engine;

import io.countersign.protocol.thresholdrsa.ModularInverse;
import java.lang.ref.Cleaner;
import java.lang.ref.Reference;
import java.math.BigInteger;

/**
 * A public modulus with libcrypto's Montgomery context, and exponentiation modulo it. The native
 * memory is freed when this object becomes unreachable, so a cache may evict it while another
 * thread is still using it. Immutable.
 */
final class Montgomery {
  private static final Cleaner CLEANER = Cleaner.create();

  private final BigInteger n;
  private final int bytes;
  private final long modulus;
  private final long prepared;
  private final FixedBases fixedBases = new FixedBases(this);
  private final ExpectedBase expectedBase = new ExpectedBase(this);

  Montgomery(BigInteger n) {
    this.n = n;
    bytes = UnsignedBytes.lengthOf(n);
    Bignum number = Bignum.of(n);
    modulus = number.address();
    prepared = Libcrypto.checked(LibcryptoNumbers.BN_MONT_CTX_new(), "BN_MONT_CTX_new");
    CLEANER.register(this, new Freeing(number, prepared));
    try (BignumContext context = BignumContext.ordinary()) {
      Libcrypto.check(
          LibcryptoNumbers.BN_MONT_CTX_set(prepared, modulus, context.address()),
          "BN_MONT_CTX_set");
    }
  }

  /**
   * Returns {@code base^exponent mod n} for a secret exponent. Timing reveals only the exponent's
   * length in 64-bit words.
   */
  BigInteger secretPower(BigInteger base, Bignum exponent) {
    try (Bignum x = Bignum.of(base);
        Bignum y = Bignum.ordinary();
        BignumContext context = BignumContext.ordinary()) {
      Libcrypto.check(
          LibcryptoNumbers.BN_mod_exp_mont_consttime(
              y.address(), x.address(), exponent.address(), modulus, context.address(), prepared),
          "BN_mod_exp_mont_consttime");
      return new BigInteger(1, y.publicBytes(bytes));
    } finally {
      Reference.reachabilityFence(this);
    }
  }

  /**
   * Returns {@code base^exponent mod n} for public operands; not constant-time.
   *
   * @throws IllegalArgumentException if the exponent is negative and the base has no inverse
   */
  BigInteger publicPower(BigInteger base, BigInteger exponent) {
    try (Bignum x = signed(base, exponent);
        Bignum a = Bignum.of(exponent.abs());
        Bignum y = Bignum.ordinary();
        BignumContext context = BignumContext.ordinary()) {

      // Prime search mostly computes powers of 2, for which libcrypto has a faster function.
      boolean ofTwo = base.equals(BigInteger.TWO) && exponent.signum() > 0;
      Libcrypto.check(
          ofTwo
              ? LibcryptoNumbers.BN_mod_exp_mont_word(
                  y.address(), 2, a.address(), modulus, context.address(), prepared)
              : LibcryptoNumbers.BN_mod_exp_mont(
                  y.address(), x.address(), a.address(), modulus, context.address(), prepared),
          "BN_mod_exp_mont");
      return new BigInteger(1, y.publicBytes(bytes));
    } finally {
      Reference.reachabilityFence(this);
    }
  }

  /**
   * Returns the base, or its inverse if the exponent is negative.
   *
   * @throws IllegalArgumentException if that inverse does not exist
   */
  Bignum signed(BigInteger base, BigInteger exponent) {
    return Bignum.of(
        exponent.signum() < 0 ? ModularInverse.of(base, n).orElseThrow(Operands::noUnit) : base);
  }

  /** {@code a b mod n} for public operands from 0 to n - 1. */
  BigInteger publicProduct(BigInteger a, BigInteger b) {
    try (Bignum product = Bignum.of(a);
        Bignum factor = Bignum.of(b);
        BignumContext context = BignumContext.ordinary()) {
      enter(product, product, context);
      // With only one factor in Montgomery form, the product is in normal form.
      multiply(product, product, factor, context);
      return new BigInteger(1, product.publicBytes(bytes));
    } finally {
      Reference.reachabilityFence(this);
    }
  }

  /** {@code a^x b^y mod n} in one pass for public operands, as {@link #publicPower}. */
  BigInteger publicProduct(BigInteger a, BigInteger x, BigInteger b, BigInteger y) {
    if (x.signum() == 0 || y.signum() == 0) {
      // BN_mod_exp2_mont would take 0^0 to be 0.
      return x.signum() == 0 ? publicPower(b, y) : publicPower(a, x);
    }
    try (Bignum first = signed(a, x);
        Bignum firstExponent = Bignum.of(x.abs());
        Bignum second = signed(b, y);
        Bignum secondExponent = Bignum.of(y.abs());
        Bignum product = Bignum.ordinary();
        BignumContext context = BignumContext.ordinary()) {

      Libcrypto.check(
          LibcryptoNumbers.BN_mod_exp2_mont(
              product.address(),
              first.address(),
              firstExponent.address(),
              second.address(),
              secondExponent.address(),
              modulus,
              context.address(),
              prepared),
          "BN_mod_exp2_mont");
      return new BigInteger(1, product.publicBytes(bytes));
    } finally {
      Reference.reachabilityFence(this);
    }
  }

  /** Returns the cache of precomputed powers for recurring bases. */
  FixedBases fixedBases() {
    return fixedBases;
  }

  /** Returns the precomputation for a base that will soon be used once. */
  ExpectedBase expectedBase() {
    return expectedBase;
  }

  /** The modulus N. */
  BigInteger modulus() {
    return n;
  }

  /** Converts a number to Montgomery form, as {@link #multiply} needs. */
  void enter(Bignum result, Bignum value, BignumContext context) {
    Libcrypto.check(
        LibcryptoNumbers.BN_to_montgomery(
            result.address(), value.address(), prepared, context.address()),
        "BN_to_montgomery");
  }

  /** Converts a public number from Montgomery form, in place, and returns it. */
  BigInteger leave(Bignum value, BignumContext context) {
    Libcrypto.check(
        LibcryptoNumbers.BN_from_montgomery(
            value.address(), value.address(), prepared, context.address()),
        "BN_from_montgomery");
    return new BigInteger(1, value.publicBytes(bytes));
  }

  /**
   * Multiplies two numbers in Montgomery form. Constant-time if both have as many words as the
   * modulus.
   */
  void multiply(Bignum result, Bignum a, Bignum b, BignumContext context) {
    Libcrypto.check(
        LibcryptoNumbers.BN_mod_mul_montgomery(
            result.address(), a.address(), b.address(), prepared, context.address()),
        "BN_mod_mul_montgomery");
  }

  private record Freeing(Bignum modulus, long prepared) implements Runnable {
    @Override
    public void run() {
      LibcryptoNumbers.BN_MONT_CTX_free(prepared);
      modulus.close();
    }
  }
}
