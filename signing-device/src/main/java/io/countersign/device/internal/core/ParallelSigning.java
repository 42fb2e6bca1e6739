package io.countersign.device.internal.core;

import io.countersign.device.internal.core.AttemptCheck.Known;
import io.countersign.device.internal.ledger.AttemptLedger;
import io.countersign.device.internal.ledger.DeviceEvent.HandedOut;
import io.countersign.device.internal.refusal.RefusalException;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.key.Contributions;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.internal.unwrap.UnwrapDocument;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SessionHeader;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.DeviceProtocol.DecryptPartially;
import io.countersign.protocol.wire.DeviceProtocol.Prove;
import io.countersign.protocol.wire.DeviceProtocol.SignPartially;
import io.countersign.protocol.wire.Refusal.Code;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Decides on a device's partial signature and proof in parallel mode. {@link SerialSigning} is the
 * counterpart for serial mode.
 */
final class ParallelSigning {
  private final AttemptCheck attempts;
  private final VoteCheck votes;
  private final ComputationLimiter computations;

  ParallelSigning(AttemptCheck attempts, VoteCheck votes, ComputationLimiter computations) {
    this.attempts = attempts;
    this.votes = votes;
    this.computations = computations;
  }

  /**
   * Hands out the partial signature if all t votes are valid. A repeat gets the same bytes: RSA
   * computes them again, and FROST never does. If the request has a seal, the partial signature
   * leaves only under it.
   */
  Step handOut(Step step, String from, SignPartially sign, Instant now) {
    Known known =
        attempts.require(
            step.state(), sign.request(), sign.attempt(), sign.header(), SigningMode.PARALLEL, now);
    votes.check(known.key(), known.attempt(), sign.votes(), Math.max(1, known.entries().size()));
    if (known.seal().isPresent()) {
      Job sealed =
          new Job.Sealed(
              known.request(),
              known.number(),
              known.record().keyId(),
              known.header(),
              commitments(sign),
              known.seal().get().recipient());
      return handOut(step, from, sign, known, sealed);
    }
    Job job =
        switch (KeyType.of(known.key())) {
          case RSA ->
              !known.entries().isEmpty()
                  ? new Job.SlicePartials(
                      known.request(),
                      known.number(),
                      known.record().keyId(),
                      known.header(),
                      known.entries().stream().map(AttemptCheck.Entry::header).toList(),
                      known.offsets())
                  : new Job.Partial(
                      known.request(),
                      known.number(),
                      known.record().keyId(),
                      known.header(),
                      known.offsets());
          case ED25519 ->
              new Job.FrostPartial(
                  known.request(),
                  known.number(),
                  known.record().keyId(),
                  known.header(),
                  commitments(sign));
        };
    return handOut(step, from, sign, known, job);
  }

  private static Map<Integer, Octets> commitments(SignPartially sign) {
    return sign.votes().stream()
        .collect(
            Collectors.toUnmodifiableMap(
                DeviceProtocol.Vote::device, vote -> Contributions.commitment(vote.signature())));
  }

  /** Hands out the sealed partial decryption of the capsule that the device voted for. */
  Step decrypt(Step step, String from, DecryptPartially decrypt, Instant now) {
    AttemptLedger ledger = step.state().ledger();
    SignPartially sign = decrypt.release();
    Known known =
        attempts.requireUnwrap(step.state(), sign.request(), sign.attempt(), sign.header(), now);
    SigningRequest asked = ledger.request(known.request()).orElseThrow().request();
    Job job =
        new Job.Decrypt(
            known.request(),
            known.number(),
            known.record().keyId(),
            known.header(),
            asked,
            UnwrapDocument.read(asked, decrypt.content()));
    votes.check(known.key(), known.attempt(), sign.votes(), 1);
    return handOut(step, from, sign, known, job);
  }

  private Step handOut(Step step, String from, SignPartially sign, Known known, Job job) {
    HandedOut act =
        new HandedOut(
            known.request(),
            known.number(),
            known.attempt().header(),
            sign.votes().stream()
                .map(vote ->
                    new DeviceProtocol.Vote(vote.device(), Contributions.compact(vote.signature())))
                .toList(),
            known.entries().stream().map(entry -> entry.id().hex()).toList());
    return computations.begin(
        CrlSigning.beforeHandout(step, known),
        from,
        job,
        known.attempt().handedOut() ? Optional.empty() : Optional.of(act));
  }

  /**
   * Sends or computes the proof of a partial signature that was already handed out.
   *
   * @param entry its index in a slice. An attempt has one proof, whichever entry a repeat names
   */
  Step prove(Step step, String from, Prove prove, int entry, Instant now) {
    Known known =
        attempts.require(
            step.state(),
            prove.request(),
            prove.attempt(),
            prove.header(),
            SigningMode.PARALLEL,
            now);
    if (known.seal().isPresent()) {
      throw new RefusalException(
          Code.BAD_REQUEST, "prove:released", "the proof of a sealed part is only in that part");
    }
    if (!known.attempt().handedOut() || entry >= Math.max(1, known.entries().size())) {
      throw new RefusalException(
          Code.BAD_REQUEST, "prove:released", "this device released nothing in the attempt");
    }

    SessionHeader header =
        known.entries().isEmpty() ? known.header() : known.entries().get(entry).header();
    Job job = new Job.Proof(known.request(), known.number(), known.record().keyId(), header);
    return computations.prove(step, from, job, known.attempt());
  }
}
