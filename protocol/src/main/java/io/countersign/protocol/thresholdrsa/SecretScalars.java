package io.countersign.protocol.thresholdrsa;

import io.countersign.protocol.internal.ed25519.GroupScalar;
import io.countersign.protocol.internal.ed25519.KnowledgeProof;
import io.countersign.protocol.internal.ed25519.Point;
import io.countersign.protocol.internal.ed25519.PolynomialCommitment;
import io.countersign.protocol.internal.ed25519.Scalars;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.List;

/** Secret integers as scalars of the Ed25519 group. The caller closes each secret that it gets. */
final class SecretScalars {
  private SecretScalars() {}

  @SuppressWarnings("unchecked") // Both kinds of secret of the engines have this type argument.
  static GroupScalar<SecretInteger> of(SecretInteger secret) {
    return (GroupScalar<SecretInteger>) secret;
  }

  /** Derives a uniform scalar from a secret, a purpose and the engine's fresh randomness. */
  static SecretInteger random(SecretArithmetic engine, SecretInteger secret, Enc purpose) {
    return engine.nonce(secret, purpose.toOctets().toByteArray(), Scalars.WIDE_BITS);
  }

  /** Evaluates a polynomial with at least two coefficients. At 1, that is their sum. */
  static SecretInteger evaluate(List<SecretInteger> coefficients, int x) {
    int last = coefficients.size() - 1;
    BigInteger factor = BigInteger.valueOf(x);
    SecretInteger value =
        of(coefficients.get(last)).timesPlusReduced(factor, coefficients.get(last - 1));
    for (int c = last - 2; c >= 0; c--) {
      try (SecretInteger before = value) {
        value = of(before).timesPlusReduced(factor, coefficients.get(c));
      }
    }
    return value;
  }

  static PolynomialCommitment commit(SecretList coefficients) {
    return new PolynomialCommitment(
        coefficients.secrets().stream().map(one -> of(one).timesBase()).toList());
  }

  /** Reveals {@code secret * factor + nonce}. The nonce must never be used again. */
  static BigInteger response(SecretInteger secret, BigInteger factor, SecretInteger nonce) {
    try (SecretInteger sum = of(secret).timesPlusReduced(factor, nonce)) {
      return sum.publicSum(BigInteger.ONE, sum, BigInteger.ZERO);
    }
  }

  /** Returns a {@link KnowledgeProof}. */
  static Octets prove(SecretInteger secret, int device, Octets context, SecretArithmetic engine) {
    try (SecretInteger nonce =
        random(
            engine,
            secret,
            new Enc().text("countersign/frost-proof").number(device).octets(context))) {
      byte[] commitment = of(nonce).timesBase().encode();
      BigInteger challenge =
          new KnowledgeProof(device, of(secret).timesBase(), context.toByteArray())
              .challenge(commitment);
      return Octets.of(
          ByteBuffer.allocate(Point.BYTES + Scalars.BYTES)
              .put(commitment)
              .put(Scalars.encode(response(secret, challenge, nonce)))
              .array());
    }
  }
}
