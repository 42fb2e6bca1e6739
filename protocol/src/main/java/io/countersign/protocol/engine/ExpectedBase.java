package io.countersign.protocol.engine;

import io.countersign.protocol.thresholdrsa.ProofOfCorrectness;
import java.math.BigInteger;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Precomputation for a public base that is known before its exponent. Doing the squarings in
 * advance cuts the exponentiation to a quarter. It holds one base for a single use. Thread-safe:
 * the thread that takes the precomputed powers owns them.
 */
final class ExpectedBase {
  private final Montgomery modulus;
  private final AtomicReference<@Nullable Powers> kept = new AtomicReference<>();

  private record Powers(BigInteger base, PublicComb comb) {}

  ExpectedBase(Montgomery modulus) {
    this.modulus = modulus;
  }

  /**
   * Precomputes for a base in [0, N), replacing the previous one. This costs one exponentiation.
   */
  void prepare(BigInteger base) {
    PublicComb comb = new PublicComb(modulus, base, BigInteger.ONE, CombShape.of(6, 4, longest()));
    Powers unwanted = kept.getAndSet(new Powers(base, comb));
    if (unwanted != null) {
      unwanted.comb().close();
    }
  }

  /**
   * Returns the power, or empty if this base is not prepared or the exponent is not in the range of
   * a proof's response.
   */
  Optional<BigInteger> pow(BigInteger base, BigInteger exponent) {
    Powers powers = kept.get();
    if (powers == null
        || !powers.base().equals(base)
        || exponent.signum() <= 0
        || exponent.bitLength() > longest()
        || !kept.compareAndSet(powers, null)) {
      return Optional.empty();
    }
    try (PublicComb comb = powers.comb()) {
      return Optional.of(comb.pow(exponent));
    }
  }

  private int longest() {
    return modulus.modulus().bitLength() + ProofOfCorrectness.SLACK_BITS;
  }
}
