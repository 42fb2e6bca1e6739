package io.countersign.protocol.engine;

import com.sun.jna.Memory;
import com.sun.jna.Pointer;
import io.countersign.protocol.internal.ed25519.GroupScalar;
import io.countersign.protocol.internal.ed25519.Point;
import io.countersign.protocol.internal.ed25519.Scalars;
import io.countersign.protocol.internal.ed25519.Sodium;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.SecretInteger;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Function;

/**
 * A secret integer in an array on the Java heap. The array is wiped on close, but each operation
 * copies it into a BigInteger, which cannot be wiped, so erasure is not guaranteed.
 */
final class HeapSecret implements SecretInteger, GroupScalar<SecretInteger> {
  private final HeapEngine engine;
  private final int bits;
  private final byte[] bytes;
  private final ReadWriteLock use = new ReentrantReadWriteLock();
  private boolean closed;

  /** Takes ownership of the array. */
  HeapSecret(HeapEngine engine, byte[] bytes, int bits) {
    this.engine = engine;
    this.bytes = bytes;
    this.bits = bits;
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
      BigInteger exponent = value();
      if (exponent.signum() == 0) {
        throw Operands.zeroExponent();
      }
      return engine.power(base, exponent, modulus);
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
    BigInteger sum = plus(offset);
    return engine.power(Operands.invertIfNegative(base, sum, modulus), sum.abs(), modulus);
  }

  @Override
  public BigInteger multiplyAdd(BigInteger c, SecretInteger nonce) {
    Operands.checkChallenge(c);
    if (!(nonce instanceof HeapSecret r) || !r.isOf(engine)) {
      throw Operands.foreign(engine.name());
    }
    use.readLock().lock();
    try {
      return r.plus(c.multiply(value()));
    } finally {
      use.readLock().unlock();
    }
  }

  @Override
  public SecretInteger blend(SecretInteger factor, SecretInteger addend) {
    if (!(factor instanceof HeapSecret m)
        || !m.isOf(engine)
        || !(addend instanceof HeapSecret r)
        || !r.isOf(engine)) {
      throw Operands.foreign(engine.name());
    }
    use.readLock().lock();
    try {
      BigInteger sum = r.plus(m.times(value()));
      int blended = Operands.blendedBits(bits, m.bits, r.bits);
      return new HeapSecret(engine, UnsignedBytes.fixed(sum, Operands.bytes(blended)), blended);
    } finally {
      use.readLock().unlock();
    }
  }

  @Override
  public SecretInteger timesPlus(BigInteger factor, SecretInteger addend, int resultBits) {
    Operands.checkFactor(factor);
    byte[] sum = publicSum(factor, addend, BigInteger.ONE).toByteArray();
    try {
      return engine.load(sum, resultBits);
    } finally {
      Arrays.fill(sum, (byte) 0);
    }
  }

  @Override
  public BigInteger publicSum(BigInteger factor, SecretInteger other, BigInteger otherFactor) {
    if (!(other instanceof HeapSecret second) || !second.isOf(engine)) {
      throw Operands.foreign(engine.name());
    }
    return times(factor).add(second.times(otherFactor));
  }

  @Override
  public Point timesBase() {
    return withOperands(this, operands -> SodiumScalars.timesBase(Pointer.nativeValue(operands)));
  }

  @Override
  public SecretInteger timesPlusReduced(BigInteger factor, SecretInteger addend) {
    if (!(addend instanceof HeapSecret second) || !second.isOf(engine)) {
      throw Operands.foreign(engine.name());
    }
    return withOperands(
        second,
        operands -> {
          SodiumScalars.timesPlus(Pointer.nativeValue(operands), factor);
          byte[] sum = new byte[Scalars.BYTES];
          for (int i = 0; i < sum.length; i++) {
            sum[i] = operands.getByte(sum.length - 1L - i);
          }
          return new HeapSecret(engine, sum, Scalars.BITS);
        });
  }

  private <T> T withOperands(HeapSecret second, Function<Memory, T> work) {
    if (!Sodium.isUsable()) {
      throw new CheckFailed("share", Sodium.MISSING);
    }
    try (Memory operands = new Memory(2L * SodiumScalars.OPERAND)) {
      try {
        operands.clear();
        writeOperand(operands.share(0, SodiumScalars.OPERAND));
        second.writeOperand(operands.share(SodiumScalars.OPERAND, SodiumScalars.OPERAND));
        return work.apply(operands);
      } finally {
        operands.clear();
      }
    }
  }

  private void writeOperand(Pointer operand) {
    byte[] copy = bytes();
    for (int i = 0; i < copy.length; i++) {
      operand.setByte(i, copy[copy.length - 1 - i]);
    }
    Arrays.fill(copy, (byte) 0);
  }

  /** Returns a copy of the secret at its full length, which the caller wipes. */
  byte[] bytes() {
    use.readLock().lock();
    try {
      if (closed) {
        throw Operands.closed();
      }
      return bytes.clone();
    } finally {
      use.readLock().unlock();
    }
  }

  private BigInteger times(BigInteger other) {
    use.readLock().lock();
    try {
      return value().multiply(other);
    } finally {
      use.readLock().unlock();
    }
  }

  private BigInteger plus(BigInteger product) {
    use.readLock().lock();
    try {
      return value().add(product);
    } finally {
      use.readLock().unlock();
    }
  }

  /** A nonce derived from this secret; see {@link Nonces}. */
  HeapSecret nonce(byte[] statement, byte[] fresh, int nonceBits) {
    use.readLock().lock();
    try {
      value();
      return new HeapSecret(engine, Nonces.derive(bytes, statement, fresh, nonceBits), nonceBits);
    } finally {
      use.readLock().unlock();
    }
  }

  boolean isOf(HeapEngine candidate) {
    return engine == candidate;
  }

  /** Call with the read lock held. */
  private BigInteger value() {
    if (closed) {
      throw Operands.closed();
    }
    return new BigInteger(1, bytes);
  }

  @Override
  public void close() {
    use.writeLock().lock();
    try {
      closed = true;
      Arrays.fill(bytes, (byte) 0);
    } finally {
      use.writeLock().unlock();
    }
  }

  @Override
  public String toString() {
    return "SecretInteger[" + engine.name() + ", " + bits + " bits, redacted]";
  }
}
