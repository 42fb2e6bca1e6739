package io.countersign.protocol.thresholdrsa;

import io.countersign.protocol.internal.ed25519.Ed25519Keys;
import io.countersign.protocol.internal.ed25519.Point;
import io.countersign.protocol.internal.ed25519.Scalars;
import io.countersign.protocol.internal.ed25519.SigningPackage;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The combiner of the partial signatures of {@link FrostNonces}. Anyone can check each of them, so
 * blame needs no proofs. It uses no secret.
 */
public final class FrostCombiner {

  private FrostCombiner() {}

  /**
   * Returns the verified signature, or the devices whose values are wrong.
   *
   * @param commitments by index, as are the partial signatures
   * @param message without it, the result rests on the challenge that all signers state
   * @throws CheckFailed {@code vote:commitment} or {@code partial:length}, blaming a device; {@code
   *     partial:unproven} if there is no message and the signers disagree
   */
  public static CombineResult combine(
      PublicRecord record,
      Map<Integer, Octets> commitments,
      Map<Integer, Octets> partials,
      Optional<Octets> message) {
    Map<Integer, BigInteger> shares = new TreeMap<>();
    partials.forEach((device, partial) -> shares.put(device, share(device, partial)));
    List<Octets> stated =
        partials.values().stream().map(FrostCombiner::summary).distinct().toList();
    if (message.isEmpty() && stated.size() != 1) {
      throw new CheckFailed("partial:unproven", "the devices state different challenges");
    }
    byte[] key = FrostRecords.key(record);
    SigningPackage signing =
        message.isPresent()
            ? SigningPackage.of(key, FrostNonces.decode(commitments), message.get().toByteArray())
            : SigningPackage.ofSummary(
                key, FrostNonces.decode(commitments), stated.get(0).toByteArray());
    Octets summary = Octets.of(signing.summary());
    Optional<Signature> signature =
        Signature.ifVerifies(
            signing.aggregate(shares.values()),
            made ->
                message.isPresent()
                    ? Ed25519Keys.verify(key, message.get().toByteArray(), made)
                    : SigningPackage.answers(
                        Point.decode(key), SigningPackage.challengeIn(signing.summary()), made));
    if (signature.isPresent() && stated.equals(List.of(summary))) {
      return new CombineResult.Combined(signature.get());
    }
    List<Culprit> culprits = new ArrayList<>();
    shares.forEach((device, share) -> {
      if (!summary(Objects.requireNonNull(partials.get(device))).equals(summary)
          || !signing.isValidShare(device, FrostRecords.publicShare(record, device), share)) {
        culprits.add(new Culprit(device, "partial:wrong"));
      }
    });
    return new CombineResult.BadPartials(culprits);
  }

  /**
   * Returns true if a signature answers the challenge that one of its partial signatures states.
   */
  public static boolean answers(PublicRecord record, Octets partial, Octets signature) {
    return partial.length() == FrostNonces.PARTIAL_BYTES
        && SigningPackage.answers(
            Point.decode(record.modulus()),
            SigningPackage.challengeIn(summary(partial).toByteArray()),
            signature.toByteArray());
  }

  private static BigInteger share(int device, Octets partial) {
    if (partial.length() != FrostNonces.PARTIAL_BYTES) {
      throw new CheckFailed(
          "partial:length", "need " + FrostNonces.PARTIAL_BYTES + " bytes", device);
    }
    try {
      return Scalars.decode(Arrays.copyOf(partial.toByteArray(), Scalars.BYTES));
    } catch (IllegalArgumentException e) {
      throw new CheckFailed("partial:length", "the signature share is not reduced", device);
    }
  }

  private static Octets summary(Octets partial) {
    return Octets.of(
        Arrays.copyOfRange(partial.toByteArray(), Scalars.BYTES, FrostNonces.PARTIAL_BYTES));
  }
}
