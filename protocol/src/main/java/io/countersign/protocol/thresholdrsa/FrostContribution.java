package io.countersign.protocol.thresholdrsa;

import io.countersign.protocol.internal.ed25519.KnowledgeProof;
import io.countersign.protocol.internal.ed25519.Point;
import io.countersign.protocol.internal.ed25519.PolynomialCommitment;
import io.countersign.protocol.internal.ed25519.Scalars;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;

/**
 * One device's part in generating an Ed25519 key without a dealer (Komlo and Goldberg): the
 * commitment to a random polynomial, with a proof that it knows the constant term. The key's
 * polynomial is the sum of all. An instance is verified, and holds no secret.
 */
public final class FrostContribution {
  private final int device;
  private final PolynomialCommitment polynomial;

  private FrostContribution(int device, PolynomialCommitment polynomial) {
    this.device = device;
    this.polynomial = polynomial;
  }

  /**
   * Draws a polynomial, hands out its values and erases it.
   *
   * @param context names the ceremony and the key
   * @param subShares gets the value of each device with its index, only for the time of the call
   * @return t commitments and the proof
   */
  public static Octets deal(
      Threshold threshold,
      int device,
      Octets context,
      SecretArithmetic engine,
      SecureRandom random,
      ObjIntConsumer<SecretInteger> subShares) {
    byte[] fresh = new byte[Scalars.BYTES];
    random.nextBytes(fresh);
    try (SecretInteger seed = engine.load(fresh, fresh.length * Byte.SIZE);
        SecretList coefficients =
            SecretList.generate(
                threshold.t(),
                c ->
                    SecretScalars.random(
                        engine,
                        seed,
                        new Enc()
                            .text("countersign/frost-coefficient")
                            .octets(context)
                            .number(c)))) {
      for (int target = 1; target <= threshold.n(); target++) {
        try (SecretInteger value = SecretScalars.evaluate(coefficients.secrets(), target)) {
          subShares.accept(value, target);
        }
      }
      ByteBuffer encoded = ByteBuffer.allocate(length(threshold));
      SecretScalars.commit(coefficients)
          .coefficients()
          .forEach(point -> encoded.put(point.encode()));
      return Octets.of(
          encoded
              .put(SecretScalars.prove(coefficients.get(0), device, context, engine).asBuffer())
              .array());
    } finally {
      Arrays.fill(fresh, (byte) 0);
    }
  }

  /**
   * Verifies the result of {@link #deal}. More than t commitments would raise the threshold
   * unnoticed.
   *
   * @throws CheckFailed {@code dkg:length}, {@code dkg:range} or {@code dkg:proof}, blaming the
   *     device
   */
  public static FrostContribution verified(
      Threshold threshold, int device, Octets context, Octets encoded) {
    if (encoded.length() != length(threshold)) {
      throw new CheckFailed(
          "dkg:length", "need exactly " + threshold.t() + " commitments and a proof", device);
    }
    byte[] bytes = encoded.toByteArray();
    List<Point> points;
    try {
      points =
          IntStream.range(0, threshold.t())
              .mapToObj(c ->
                  Point.decode(Arrays.copyOfRange(bytes, c * Point.BYTES, (c + 1) * Point.BYTES)))
              .toList();
    } catch (IllegalArgumentException e) {
      throw new CheckFailed("dkg:range", "a commitment is outside of its group", device);
    }
    if (!new KnowledgeProof(device, points.get(0), context.toByteArray())
        .holds(Arrays.copyOfRange(bytes, threshold.t() * Point.BYTES, bytes.length))) {
      throw new CheckFailed(
          "dkg:proof", "its proof of knowledge does not hold for this ceremony", device);
    }
    return new FrostContribution(device, new PolynomialCommitment(points));
  }

  private static int length(Threshold threshold) {
    return (threshold.t() + 1) * Point.BYTES + Scalars.BYTES;
  }

  /**
   * @throws CheckFailed {@code dkg:share}, blaming the contributor
   */
  public void checkSubShare(int target, SecretInteger subShare) {
    if (!SecretScalars.of(subShare).timesBase().equals(polynomial.at(target))) {
      throw new CheckFailed("dkg:share", "the sub-share does not match its commitments", device);
    }
  }

  /** Returns the key's checked public data, from the contributions of all its devices. */
  public static PublicRecord record(Threshold threshold, List<FrostContribution> all) {
    return FrostRecords.of(
        threshold,
        0,
        all.stream().map(one -> one.polynomial).reduce(PolynomialCommitment::plus).orElseThrow());
  }

  /** Adds up a device's sub-shares. The caller closes them, and the share. */
  public static SecretInteger share(SecretList subShares) {
    return SecretScalars.evaluate(subShares.secrets(), 1);
  }
}
