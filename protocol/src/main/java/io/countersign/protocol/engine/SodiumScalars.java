package io.countersign.protocol.engine;

import io.countersign.protocol.internal.ed25519.Point;
import io.countersign.protocol.internal.ed25519.Scalars;
import io.countersign.protocol.internal.ed25519.Sodium;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import java.math.BigInteger;

/**
 * Arithmetic on secret Ed25519 scalars in native memory. An operand has 64 bytes, little-endian,
 * and is overwritten.
 */
final class SodiumScalars {
  static final int OPERAND = Scalars.WIDE_BITS / Byte.SIZE;

  /** More than these functions of libsodium use. */
  private static final int STACK_BYTES = 8192;

  private SodiumScalars() {}

  static Point timesBase(long operand) {
    reduce(operand);
    Point result = Point.ofSecretAt(operand);
    Sodium.sodium_stackzero(STACK_BYTES);
    return result;
  }

  /** Leaves {@code first * factor + second} in the first 32 bytes of two adjacent operands. */
  static void timesPlus(long operands, BigInteger factor) {
    reduce(operands);
    reduce(operands + OPERAND);
    Sodium.crypto_core_ed25519_scalar_mul(
        operands + Scalars.BYTES, operands, Scalars.encode(factor));
    Sodium.crypto_core_ed25519_scalar_add(operands, operands + Scalars.BYTES, operands + OPERAND);
    Sodium.sodium_stackzero(STACK_BYTES);
  }

  private static void reduce(long operand) {
    if (!Sodium.isUsable()) {
      throw new CheckFailed("share", Sodium.MISSING);
    }
    Sodium.crypto_core_ed25519_scalar_reduce(operand, operand);
  }
}
