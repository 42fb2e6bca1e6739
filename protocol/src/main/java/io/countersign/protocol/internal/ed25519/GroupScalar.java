package io.countersign.protocol.internal.ed25519;

import java.math.BigInteger;

/**
 * An engine's secret integer of at most 512 bits, used modulo the order of the Ed25519 group. Both
 * operations take constant time, and need libsodium.
 *
 * @param <S> the engines' type of secrets
 */
public interface GroupScalar<S> {
  /** Returns this multiple of the base point. */
  Point timesBase();

  /**
   * Returns {@code this * factor + addend} as a secret of {@link Scalars#BITS} bits, which the
   * caller closes.
   */
  S timesPlusReduced(BigInteger factor, S addend);
}
