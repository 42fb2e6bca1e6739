package io.countersign.protocol.engine;

import io.countersign.protocol.thresholdrsa.ProofOfCorrectness;
import java.math.BigInteger;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A public base that is known before its exponent is. Its squarings are done in advance, so that
 * the power then takes a quarter of the time. One is kept, for one power. Thread: safe for
 * concurrent use; who takes the powers out owns them.
 */
final class ExpectedBase {
  private final Montgomery modulus;
  private final AtomicReference<@Nullable Powers> kept = new AtomicReference<>();

  private record Powers(BigInteger base, PublicComb comb) {}

  ExpectedBase(Montgomery modulus) {
    this.modulus = modulus;
  }

  /** Prepares a base from 0 to N - 1, in the place of the one before. Takes as long as a power. */
  void prepare(BigInteger base) {
    PublicComb comb = new PublicComb(modulus, base, BigInteger.ONE, CombShape.of(6, 4, longest()));
    Powers unwanted = kept.getAndSet(new Powers(base, comb));
    if (unwanted != null) {
      unwanted.comb().close();
    }
  }

  /**
   * The power; empty if the base is not prepared, and for an exponent that is no proof's response.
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
