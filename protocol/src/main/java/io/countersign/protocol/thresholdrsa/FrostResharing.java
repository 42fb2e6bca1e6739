package io.countersign.protocol.thresholdrsa;

import io.countersign.protocol.internal.ed25519.Point;
import io.countersign.protocol.internal.ed25519.PolynomialCommitment;
import io.countersign.protocol.internal.ed25519.Scalars;
import java.math.BigInteger;
import java.util.Collection;
import java.util.List;

/**
 * The arithmetic of {@link Resharing} for {@link Family#FROST}. Each source deals a polynomial
 * whose constant term is its Lagrange-weighted share. The group's order is known, so the remainder
 * is always 0.
 */
record FrostResharing(ResharePlan plan) {
  static final ReshareSizes SIZES =
      new ReshareSizes(
          BigInteger.ONE,
          BigInteger.ONE,
          Scalars.BITS,
          Scalars.WIDE_BITS,
          Scalars.BITS,
          Scalars.BITS);

  /** Returns a source's polynomial, which the caller closes. */
  SecretList polynomial(KeyShare share, SecretArithmetic engine) {
    SecretInteger secret = share.secret(0);
    BigInteger weight = plan.weight(share.device());
    return SecretList.generate(
        plan.threshold().t(),
        c ->
            c == 0
                ? SecretScalars.of(secret).timesPlusReduced(weight.subtract(BigInteger.ONE), secret)
                : SecretScalars.random(
                    engine,
                    secret,
                    new Enc().text("countersign/reshare-part").octets(plan.digest()).number(c)));
  }

  static ReshareDealing dealing(int source, SecretList polynomial) {
    return new ReshareDealing(
        source,
        List.of(BigInteger.ZERO),
        List.of(
            SecretScalars.commit(polynomial).coefficients().stream().map(Point::number).toList()));
  }

  void check(ReshareDealing dealing) {
    int source = dealing.source();
    BigInteger weight = plan.weight(source);
    if (!commitment(dealing)
        .constant()
        .equals(FrostRecords.publicShare(plan.old(), source).times(weight))) {
      throw new CheckFailed("reshare:sum", "the constant term is not the source's share", source);
    }
  }

  boolean isSubShare(ReshareDealing dealing, int target, SecretInteger subShare) {
    return SecretScalars.of(subShare).timesBase().equals(commitment(dealing).at(target));
  }

  PublicRecord record(Collection<ReshareDealing> dealings) {
    return FrostRecords.of(
        plan.threshold(),
        plan.epoch(),
        dealings.stream().map(this::commitment).reduce(PolynomialCommitment::plus).orElseThrow());
  }

  private PolynomialCommitment commitment(ReshareDealing dealing) {
    int t = plan.threshold().t();
    if (!dealing.remainders().equals(List.of(BigInteger.ZERO))
        || dealing.commitments().size() != 1
        || dealing.commitments().get(0).size() != t) {
      throw new CheckFailed(
          "reshare:length", "need " + t + " commitments and no remainder", dealing.source());
    }
    try {
      return new PolynomialCommitment(
          dealing.commitments().get(0).stream().map(Point::decode).toList());
    } catch (IllegalArgumentException e) {
      throw new CheckFailed(
          "reshare:range", "a commitment is outside of its group", dealing.source());
    }
  }
}
