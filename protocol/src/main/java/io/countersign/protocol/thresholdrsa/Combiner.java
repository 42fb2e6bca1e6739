package io.countersign.protocol.thresholdrsa;

import io.countersign.protocol.thresholdrsa.CombineResult.BadPartials;
import io.countersign.protocol.thresholdrsa.CombineResult.Combined;
import io.countersign.protocol.thresholdrsa.CombineResult.NeedsProofs;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Combines partial signatures or serial hops into an RSA signature. It is optimistic: proofs are
 * needed only if the result fails to verify. It uses no secret and never returns an unverified
 * signature (I4). Thread-safe.
 */
public final class Combiner {
  private final PublicRecord record;
  private final HeaderCheck headerCheck;
  private final ValueGroup group;
  private final boolean offsets;

  /**
   * Creates a combiner that exponentiates with {@link BigInteger}.
   *
   * @param record the key's public data, already checked
   */
  public Combiner(PublicRecord record) {
    this(record, ModularPower.JAVA);
  }

  /**
   * Creates a combiner with a faster exponentiation.
   *
   * @param record the key's public data, already checked
   * @param power exponentiation of public values
   */
  public Combiner(PublicRecord record, ModularPower power) {
    this(record, power, /* offsets= */ false);
  }

  /** Creates a combiner for signers that may have added their public offsets to their shares. */
  public Combiner(PublicRecord record, ModularPower power, boolean offsets) {
    this.offsets = offsets;
    this.record = record;
    this.headerCheck = new HeaderCheck(record);
    this.group = record.group(power);
  }

  /**
   * Combines the partial signatures of one parallel attempt.
   *
   * @param partials exactly one per signer, with identity signatures verified by the caller
   * @throws CheckFailed {@code header:*}; {@code partial:signers} if the devices are not exactly
   *     the signers
   */
  public CombineResult combine(
      SessionHeader header, EncodedMessage em, Collection<PartialSignature> partials) {
    open(header, em, partials);
    List<Culprit> outside = new ArrayList<>();
    for (PartialSignature partial : partials) {
      group.outside("partial", partial.device(), partial.y()).ifPresent(outside::add);
    }
    if (!outside.isEmpty()) {
      return new BadPartials(outside);
    }
    Interpolation weights = Interpolation.of(record, header.signers());
    BigInteger w = withRemainder(product(partials, weights), header, em, weights);
    return signature(w, em, RsaRoot.of(exponent(), weights.epsilon()))
        .<CombineResult>map(Combined::new)
        .orElseGet(NeedsProofs::new);
  }

  /**
   * Identifies the devices that cheated in a parallel attempt. In family {@code plain} there may be
   * none although the signature fails, because a value that is wrong by a factor of small order can
   * pass its proof.
   *
   * @param partials exactly one per signer of the header
   * @param proofs by device index; devices without an entry are unproven
   * @throws CheckFailed as {@link #combine}
   */
  public Blame blame(
      SessionHeader header,
      EncodedMessage em,
      Collection<PartialSignature> partials,
      Map<Integer, ProofOfCorrectness> proofs) {
    open(header, em, partials);
    List<Culprit> culprits = new ArrayList<>();
    List<Integer> unproven = new ArrayList<>();
    for (PartialSignature partial : partials) {
      int device = partial.device();
      ProofOfCorrectness proof = proofs.get(device);
      Optional<Culprit> culprit = group.outside("partial", device, partial.y());
      if (culprit.isEmpty() && proof != null) {
        culprit = failedProof(header, em, partial, proof);
      }
      culprit.ifPresent(culprits::add);
      if (proof == null && culprit.isEmpty()) {
        unproven.add(device);
      }
    }
    return new Blame(culprits, unproven);
  }

  /**
   * Derives the signature from the last hop of a serial attempt.
   *
   * @param hops all t hops in order, with identity signatures verified by the caller
   * @return the signature, or the last device as culprit, since an honest last device hands out
   *     only the correct value
   * @throws CheckFailed {@code header:*}, {@code hop:devices}, {@code hop:input}
   */
  public CombineResult finish(SessionHeader header, EncodedMessage em, List<Hop> hops) {
    HopChain chain = chain(header, em, hops);
    if (chain.size() != record.threshold().t()) {
      throw new CheckFailed(
          "hop:devices", "need " + record.threshold().t() + " hops, got " + chain.size());
    }
    int last = hops.get(hops.size() - 1).device();
    Optional<Culprit> outside = group.outside("hop", last, chain.output());
    if (outside.isPresent()) {
      return new BadPartials(List.of(outside.get()));
    }
    return signature(chain.output(), em, RsaRoot.of(exponent(), record.sigma()))
        .<CombineResult>map(Combined::new)
        .orElseGet(() -> new BadPartials(List.of(new Culprit(last, "hop:release"))));
  }

  /**
   * Identifies the devices that cheated in a serial attempt, which may be unfinished.
   *
   * @throws CheckFailed {@code header:*}, {@code hop:devices}, {@code hop:input}
   */
  public Blame blameHops(SessionHeader header, EncodedMessage em, List<Hop> hops) {
    return chain(header, em, hops).blame();
  }

  /** Returns the product of the weighted partial signatures, which is W for a dealt key. */
  BigInteger product(Collection<PartialSignature> partials, Interpolation weights) {
    return group.product(
        partials.stream()
            .sorted(Comparator.comparingInt(PartialSignature::device))
            .map(PartialSignature::y)
            .toList(),
        weights.weights());
  }

  /** Multiplies by the term of the public remainder, which a resharing leaves in every row. */
  BigInteger withRemainder(
      BigInteger product, SessionHeader header, EncodedMessage em, Interpolation weights) {
    BigInteger pub = record.pub().get(record.phf().index(header.row()));
    if (offsets || pub.signum() == 0) {
      return product;
    }
    BigInteger exponent = pub.multiply(record.delta().pow(2)).divide(weights.common());
    return group.multiply(product, group.pow(group.square(em.x()), exponent));
  }

  /** Derives the RSA signature from W and returns it only if it verifies (I4). */
  private Optional<Signature> signature(BigInteger w, EncodedMessage em, RsaRoot root) {
    BigInteger s = root.candidate(group, w, em.x());
    return Signature.ifVerifies(em, exponent(), s, group)
        .or(() -> Signature.ifVerifies(em, exponent(), record.modulus().subtract(s), group));
  }

  private Optional<Culprit> failedProof(
      SessionHeader header, EncodedMessage em, PartialSignature partial, ProofOfCorrectness proof) {
    int hop = PartialSigner.PARALLEL_HOP;
    BigInteger h = record.base(em, group);
    BigInteger y = partial.y();
    if (offsets) {
      BigInteger offset = ShareOffsets.of(record, header.row(), partial.device());
      y = group.multiply(y, group.pow(h, offset.negate()));
    }
    CorrectnessStatement statement =
        CorrectnessStatement.ofSession(group, record, header, partial.device(), hop, h, y);
    try {
      statement.verify(proof);
      return Optional.empty();
    } catch (CheckFailed failed) {
      return Optional.of(new Culprit(partial.device(), failed.check()));
    }
  }

  private void open(
      SessionHeader header, EncodedMessage em, Collection<PartialSignature> partials) {
    headerCheck.check(header);
    headerCheck.checkMessage(header, em);
    List<Integer> devices = partials.stream().map(PartialSignature::device).sorted().toList();
    if (!devices.equals(header.signers())) {
      throw new CheckFailed(
          "partial:signers", "need one of each of " + header.signers() + ", got " + devices);
    }
  }

  private HopChain chain(SessionHeader header, EncodedMessage em, List<Hop> hops) {
    headerCheck.check(header);
    headerCheck.checkMessage(header, em);
    return new HopChain(group, record, header, em, hops);
  }

  private BigInteger exponent() {
    return BigInteger.valueOf(record.publicExponent());
  }
}
