package io.countersign.protocol.engine;

import java.math.BigInteger;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A cache of precomputed powers for the recurring bases of one modulus: a key's v and its
 * verification values. A base is precomputed on its third use. Public values only. Thread-safe.
 */
final class FixedBases {
  private static final int USES = 3;

  /** Enough for one row's verification values (0.1 MiB each) and v (1 MiB at 4096 bits). */
  private static final int KEPT = 16;

  /** Bits by which proof nonces and responses are longer than the modulus. */
  private static final int SLACK_BITS = 384;

  private static final int CHALLENGE_BITS = 256;

  private final Montgomery modulus;
  private final Map<Base, Entry> entries = new LinkedHashMap<>(2 * KEPT, 0.75f, true);

  /** Cache key: a base, and the sign and length class of its exponents. */
  private record Base(BigInteger base, int sign, boolean isShort) {}

  private static final class Entry {
    private int uses;
    private @Nullable PublicComb comb;
    private @Nullable SecretComb secretComb;
  }

  FixedBases(Montgomery modulus) {
    this.modulus = modulus;
  }

  /**
   * Returns precomputed powers for a public exponent; empty if the base is rarely used, or the
   * exponent is 0 or longer than a proof's response.
   */
  synchronized Optional<PublicComb> forPublic(BigInteger base, BigInteger exponent) {
    boolean isShort = exponent.bitLength() <= CHALLENGE_BITS;
    if (exponent.signum() == 0 || exponent.abs().bitLength() > longest()) {
      return Optional.empty();
    }
    Entry entry = used(new Base(base, exponent.signum(), isShort));
    if (entry.uses >= USES && entry.comb == null) {
      CombShape shape =
          isShort ? CombShape.of(6, 4, CHALLENGE_BITS) : CombShape.of(8, 8, longest());
      entry.comb = new PublicComb(modulus, base, exponent, shape);
    }
    return Optional.ofNullable(entry.comb);
  }

  /**
   * Returns precomputed powers for secret exponents, if the base is used often.
   *
   * @param bits public bound on the secret's length
   */
  synchronized Optional<SecretComb> forSecrets(BigInteger base, int bits) {
    if (bits > longest()) {
      return Optional.empty();
    }
    Entry entry = used(new Base(base, 1, false));
    if (entry.uses >= USES && entry.secretComb == null) {
      entry.secretComb = new SecretComb(modulus, base, longest());
    }
    return Optional.ofNullable(entry.secretComb);
  }

  private int longest() {
    return modulus.modulus().bitLength() + SLACK_BITS;
  }

  private Entry used(Base base) {
    Entry entry = entries.computeIfAbsent(base, _ -> new Entry());
    entry.uses++;
    if (entries.size() > KEPT) {
      entries.remove(entries.keySet().iterator().next());
    }
    return entry;
  }
}
