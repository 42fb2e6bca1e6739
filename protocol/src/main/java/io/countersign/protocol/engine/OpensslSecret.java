package io.countersign.protocol.engine;

import io.countersign.protocol.internal.ed25519.GroupScalar;
import io.countersign.protocol.internal.ed25519.Point;
import io.countersign.protocol.internal.ed25519.Scalars;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.ModularInverse;
import io.countersign.protocol.thresholdrsa.SecretInteger;
import java.lang.ref.Cleaner;
import java.math.BigInteger;
import java.util.Optional;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/**
 * A secret integer in libcrypto's secure memory (I1). Only powers, proof responses and remainders
 * leave it. Closing waits for running computations. A secret that is never closed is erased on
 * garbage collection.
 */
final class OpensslSecret implements SecretInteger, GroupScalar<SecretInteger> {
  private static final Cleaner CLEANER = Cleaner.create();

  private final OpensslEngine engine;
  private final Bignum number;
  private final int bits;
  private final Cleaner.Cleanable erasure;
  private final ReadWriteLock use = new ReentrantReadWriteLock();
  private boolean closed;

  /** Takes ownership of the number. */
  OpensslSecret(OpensslEngine engine, Bignum number, int bits) {
    this.engine = engine;
    this.number = number;
    this.bits = bits;
    this.erasure = CLEANER.register(this, number::close);
  }

  @Override
  public int bits() {
    return bits;
  }

  @Override
  public BigInteger pow(BigInteger base, BigInteger modulus) {
    Operands.checkModulus(modulus);
    Operands.checkBase(base, modulus);
    use.readLock().lock();
    try {
      if (open().isZero()) {
        throw Operands.zeroExponent();
      }
      return engine.prepared(modulus).secretPower(base, number);
    } finally {
      use.readLock().unlock();
    }
  }

  @Override
  public BigInteger powPlus(BigInteger base, BigInteger offset, BigInteger modulus) {
    if (offset.signum() == 0) {
      return pow(base, modulus);
    }
    Operands.checkModulus(modulus);
    Operands.checkBase(base, modulus);
    try (Bignum sum = Bignum.secure();
        Bignum addend = Bignum.signed(offset)) {
      sum.copy(addend);
      addTo(sum);
      boolean negative = LibcryptoNumbers.BN_is_negative(sum.address()) != 0;
      LibcryptoNumbers.BN_set_negative(sum.address(), 0);
      BigInteger raised = negative ? ModularInverse.of(base, modulus).orElseThrow() : base;
      return engine.prepared(modulus).secretPower(raised, sum);
    } finally {
      VectorRegisters.overwrite();
    }
  }

  @Override
  public BigInteger powFixed(BigInteger base, BigInteger modulus) {
    Operands.checkModulus(modulus);
    Operands.checkBase(base, modulus);
    Optional<SecretComb> comb = engine.prepared(modulus).fixedBases().forSecrets(base, bits);
    if (comb.isEmpty()) {
      return pow(base, modulus);
    }
    use.readLock().lock();
    try (SecureBuffer exponent = bytes()) {
      if (number.isZero()) {
        throw Operands.zeroExponent();
      }
      return comb.get().pow(exponent);
    } finally {
      use.readLock().unlock();
    }
  }

  @Override
  public SecretInteger blend(SecretInteger factor, SecretInteger addend) {
    if (!(factor instanceof OpensslSecret m) || !(addend instanceof OpensslSecret r)) {
      throw Operands.foreign(engine.name());
    }
    Bignum sum = Bignum.secure();
    use.readLock().lock();
    try (BignumContext context = BignumContext.secure()) {
      m.multiplyInto(sum, open(), context);
      r.addTo(sum);
      return new OpensslSecret(engine, sum, Operands.blendedBits(bits, m.bits, r.bits));
    } catch (IllegalStateException failed) {
      sum.close();
      throw failed;
    } finally {
      use.readLock().unlock();
    }
  }

  @Override
  public SecretInteger timesPlus(BigInteger factor, SecretInteger addend, int resultBits) {
    Operands.checkBits(resultBits);
    Operands.checkFactor(factor);
    return engine.take(sum(factor, addend, BigInteger.ONE), resultBits);
  }

  @Override
  public BigInteger publicSum(BigInteger factor, SecretInteger other, BigInteger otherFactor) {
    try (Bignum sum = sum(factor, other, otherFactor)) {
      return sum.publicValue();
    }
  }

  /** Returns {@code a * factor + other * otherFactor} in secure memory; the caller closes it. */
  private Bignum sum(BigInteger factor, SecretInteger other, BigInteger otherFactor) {
    if (!(other instanceof OpensslSecret second)) {
      throw Operands.foreign(engine.name());
    }
    Bignum sum = Bignum.secure();
    try (Bignum term = Bignum.secure();
        Bignum x = Bignum.signed(factor);
        Bignum y = Bignum.signed(otherFactor);
        BignumContext context = BignumContext.secure()) {
      multiplyInto(sum, x, context);
      second.multiplyInto(term, y, context);
      Libcrypto.check(
          LibcryptoNumbers.BN_add(sum.address(), sum.address(), term.address()), "BN_add");
      return sum;
    } catch (IllegalStateException failed) {
      sum.close();
      throw failed;
    } finally {
      VectorRegisters.overwrite();
    }
  }

  private void multiplyInto(Bignum product, Bignum other, BignumContext context) {
    use.readLock().lock();
    try {
      Libcrypto.check(
          LibcryptoNumbers.BN_mul(
              product.address(), open().address(), other.address(), context.address()),
          "BN_mul");
    } finally {
      use.readLock().unlock();
    }
  }

  private void addTo(Bignum sum) {
    use.readLock().lock();
    try {
      Libcrypto.check(
          LibcryptoNumbers.BN_add(sum.address(), sum.address(), open().address()), "BN_add");
    } finally {
      use.readLock().unlock();
    }
  }

  @Override
  public BigInteger multiplyAdd(BigInteger c, SecretInteger nonce) {
    Operands.checkChallenge(c);
    if (!(nonce instanceof OpensslSecret r)) {
      throw Operands.foreign(engine.name());
    }
    use.readLock().lock();
    try (Bignum product = Bignum.secure();
        Bignum challenge = Bignum.of(c);
        BignumContext context = BignumContext.secure()) {
      Libcrypto.check(
          LibcryptoNumbers.BN_mul(
              product.address(), challenge.address(), open().address(), context.address()),
          "BN_mul");
      return r.plus(product);
    } finally {
      use.readLock().unlock();
    }
  }

  /** Returns the proof response {@code z = r + c a}, which is public. */
  private BigInteger plus(Bignum product) {
    use.readLock().lock();
    try (Bignum z = Bignum.secure()) {
      Libcrypto.check(
          LibcryptoNumbers.BN_add(z.address(), open().address(), product.address()), "BN_add");
      return z.publicValue();
    } finally {
      use.readLock().unlock();
    }
  }

  @Override
  public Point timesBase() {
    try (SecureBuffer operand = new SecureBuffer(SodiumScalars.OPERAND)) {
      writeOperand(operand.address());
      return SodiumScalars.timesBase(operand.address());
    }
  }

  @Override
  public SecretInteger timesPlusReduced(BigInteger factor, SecretInteger addend) {
    if (!(addend instanceof OpensslSecret second)) {
      throw Operands.foreign(engine.name());
    }
    Bignum sum = Bignum.secure();
    try (SecureBuffer operands = new SecureBuffer(2 * SodiumScalars.OPERAND)) {
      writeOperand(operands.address());
      second.writeOperand(operands.at(SodiumScalars.OPERAND));
      SodiumScalars.timesPlus(operands.address(), factor);
      Libcrypto.checked(
          LibcryptoNumbers.BN_lebin2bn(operands.address(), Scalars.BYTES, sum.address()),
          "BN_lebin2bn");
      return new OpensslSecret(engine, sum, Scalars.BITS);
    } catch (IllegalStateException | CheckFailed failed) {
      sum.close();
      throw failed;
    }
  }

  private void writeOperand(long address) {
    use.readLock().lock();
    try {
      Libcrypto.check(
          LibcryptoNumbers.BN_bn2lebinpad(open().address(), address, SodiumScalars.OPERAND),
          "BN_bn2lebinpad");
    } finally {
      use.readLock().unlock();
    }
  }

  /** Copies the secret at its full length into a secure buffer, which the caller closes. */
  SecureBuffer bytes() {
    use.readLock().lock();
    try {
      SecureBuffer bytes = new SecureBuffer(Operands.bytes(bits));
      open().writeTo(bytes);
      return bytes;
    } finally {
      use.readLock().unlock();
    }
  }

  /** Writes the secret at its full length into a part of a secure buffer. */
  void writeTo(SecureBuffer bytes, int offset) {
    use.readLock().lock();
    try {
      open().writeTo(bytes, offset, Operands.bytes(bits));
    } finally {
      use.readLock().unlock();
    }
  }

  /** Call with the read lock held. */
  private Bignum open() {
    if (closed) {
      throw Operands.closed();
    }
    return number;
  }

  @Override
  public void close() {
    use.writeLock().lock();
    try {
      if (!closed) {
        closed = true;
        erasure.clean();
      }
    } finally {
      use.writeLock().unlock();
    }
  }

  @Override
  public String toString() {
    return "SecretInteger[" + engine.name() + ", " + bits + " bits, redacted]";
  }
}
