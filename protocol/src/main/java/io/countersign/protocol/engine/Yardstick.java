package io.countersign.protocol.engine;

import java.math.BigInteger;
import java.util.Optional;
import java.util.Random;

/**
 * A benchmark baseline: one constant-time exponentiation in libcrypto with all operands already in
 * native memory. No use of a share can cost less. The operands are random and protect nothing. Not
 * thread-safe.
 *
 * <p>Only the lab uses it.
 */
public final class Yardstick implements AutoCloseable {
  private final Bignum base;
  private final Bignum exponent;
  private final Bignum modulus;
  private final Bignum result = Bignum.ordinary();
  private final BignumContext context = BignumContext.ordinary();
  private final long montgomery = LibcryptoNumbers.BN_MONT_CTX_new();

  private Yardstick(BigInteger n, Random random) {
    modulus = Bignum.of(n);
    base = Bignum.of(new BigInteger(n.bitLength() - 1, random));
    exponent = Bignum.of(new BigInteger(n.bitLength() - 1, random).setBit(n.bitLength() - 2));
    Libcrypto.check(
        LibcryptoNumbers.BN_MONT_CTX_set(montgomery, modulus.address(), context.address()),
        "BN_MONT_CTX_set");
  }

  /** Creates a baseline with an exponent as long as the odd modulus; empty without libcrypto. */
  public static Optional<Yardstick> of(BigInteger modulus, Random random) {
    return Libcrypto.usable() ? Optional.of(new Yardstick(modulus, random)) : Optional.empty();
  }

  /** Runs the exponentiation once. */
  public void run() {
    Libcrypto.check(
        LibcryptoNumbers.BN_mod_exp_mont_consttime(
            result.address(),
            base.address(),
            exponent.address(),
            modulus.address(),
            context.address(),
            montgomery),
        "BN_mod_exp_mont_consttime");
  }

  @Override
  public void close() {
    LibcryptoNumbers.BN_MONT_CTX_free(montgomery);
    context.close();
    result.close();
    exponent.close();
    base.close();
    modulus.close();
  }
}
