package io.countersign.protocol.engine;

import io.countersign.protocol.thresholdrsa.ModularPower;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import io.countersign.protocol.thresholdrsa.SecretInteger;
import java.math.BigInteger;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The preferred engine: libcrypto through JNA, with secrets in its secure memory (I1).
 *
 * <p>Timing: {@code BN_mod_exp_mont_consttime}, which may reveal the exponent's length in 64-bit
 * words. Secrets: never on the Java heap, except the array passed to {@link #load}, which the
 * caller wipes. {@link ShareSealing} decrypts shares without such an array.
 */
final class OpensslEngine implements SecretArithmetic {
  static final String NAME = "openssl";

  /** Size of the modulus cache: about as many keys as a device uses at a time. */
  private static final int MODULI_KEPT = 8;

  private final ModularPower power = new NativePower();
  private final Map<BigInteger, Montgomery> moduli =
      new LinkedHashMap<>(2 * MODULI_KEPT, 0.75f, true);

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public boolean constantTime() {
    return true;
  }

  @Override
  public boolean eraseGuarantee() {
    return true;
  }

  @Override
  public SecretInteger load(byte[] magnitude, int bits) {
    Operands.checkBits(bits);
    try (SecureBuffer bytes = SecureBuffer.of(magnitude)) {
      return take(bytes, bits);
    }
  }

  /** Creates a secret from a secure buffer, which the caller closes. */
  OpensslSecret take(SecureBuffer bytes, int bits) {
    return take(Bignum.of(bytes), bits);
  }

  /** Creates a secret that owns a number in secure memory. */
  OpensslSecret take(Bignum number, int bits) {
    if (number.bitLength() > bits) {
      number.close();
      throw Operands.tooLong(bits);
    }
    return new OpensslSecret(this, number, bits);
  }

  @Override
  public SecretInteger nonce(SecretInteger share, byte[] statement, int bits) {
    try (SecureBuffer fresh = new SecureBuffer(Nonces.FRESH_BYTES)) {
      Libcrypto.check(
          LibcryptoNumbers.RAND_priv_bytes(fresh.address(), fresh.length()), "RAND_priv_bytes");
      return nonce(share, statement, fresh, bits);
    }
  }

  /** Computes {@link Nonces#derive} without using the heap. */
  OpensslSecret nonce(SecretInteger share, byte[] statement, SecureBuffer fresh, int bits) {
    Operands.checkBits(bits);
    if (!(share instanceof OpensslSecret secret)) {
      throw Operands.foreign(NAME);
    }
    try (SecureBuffer bytes = secret.bytes();
        SecureBuffer nonce = new SecureBuffer(Operands.bytes(bits));
        NativeShake shake = new NativeShake()) {
      shake.update(Nonces.length(bytes.length()));
      shake.update(bytes);
      shake.update(Nonces.length(statement.length));
      shake.update(statement);
      shake.update(fresh);
      shake.squeeze(nonce);
      nonce.maskFirst(Operands.topMask(bits));
      return take(nonce, bits);
    }
  }

  @Override
  public BigInteger powPublic(BigInteger base, BigInteger exponent, BigInteger modulus) {
    Operands.checkModulus(modulus);
    return keptOrNew(modulus).publicPower(base.mod(modulus), exponent);
  }

  /**
   * Returns the context of a modulus without adding it to the cache, since it may be a secret prime
   * that a dealer is testing.
   */
  private Montgomery keptOrNew(BigInteger modulus) {
    Montgomery kept;
    synchronized (moduli) {
      kept = moduli.get(modulus);
    }
    return kept == null ? new Montgomery(modulus) : kept;
  }

  @Override
  public ModularPower publicPower() {
    return power;
  }

  /**
   * Public exponentiation with libcrypto's optimizations for products and recurring bases. Both
   * occur only modulo a key's public modulus, whose context is kept.
   */
  private final class NativePower implements ModularPower {
    @Override
    public BigInteger pow(BigInteger base, BigInteger exponent, BigInteger modulus) {
      return powPublic(base, exponent, modulus);
    }

    @Override
    public BigInteger multiply(BigInteger a, BigInteger b, BigInteger modulus) {
      Operands.checkModulus(modulus);
      return prepared(modulus).publicProduct(a.mod(modulus), b.mod(modulus));
    }

    @Override
    public BigInteger product(
        BigInteger a, BigInteger x, BigInteger b, BigInteger y, BigInteger modulus) {
      Operands.checkModulus(modulus);
      Montgomery n = prepared(modulus);
      BigInteger first = a.mod(modulus);
      BigInteger second = b.mod(modulus);
      return n.expectedBase()
          .pow(first, x)
          .map(raised -> n.publicProduct(raised, n.publicPower(second, y)))
          .orElseGet(() -> n.publicProduct(first, x, second, y));
    }

    @Override
    public void expect(BigInteger base, BigInteger modulus) {
      Operands.checkModulus(modulus);
      prepared(modulus).expectedBase().prepare(base.mod(modulus));
    }

    @Override
    public BigInteger powFixed(BigInteger base, BigInteger exponent, BigInteger modulus) {
      Operands.checkModulus(modulus);
      return prepared(modulus)
          .fixedBases()
          .forPublic(base.mod(modulus), exponent)
          .map(comb -> comb.pow(exponent.abs()))
          .orElseGet(() -> powPublic(base, exponent, modulus));
    }
  }

  /** Returns the Montgomery context of a modulus from a least-recently-used cache. */
  Montgomery prepared(BigInteger modulus) {
    synchronized (moduli) {
      Montgomery prepared = moduli.get(modulus);
      if (prepared == null) {
        prepared = new Montgomery(modulus);
        moduli.put(modulus, prepared);
        if (moduli.size() > MODULI_KEPT) {
          moduli.remove(moduli.keySet().iterator().next());
        }
      }
      return prepared;
    }
  }
}
