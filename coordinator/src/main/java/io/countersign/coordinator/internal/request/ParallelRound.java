package io.countersign.coordinator.internal.request;

import io.countersign.coordinator.internal.combine.CombineJob;
import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.coordinator.internal.support.With;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.internal.key.Contributions;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.internal.unwrap.PartialSealing;
import io.countersign.protocol.internal.unwrap.SealedPartials;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.HeaderHash;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PartialSignature;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SignedOctets;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.wire.DeviceProtocol.PartiallySigned;
import io.countersign.protocol.wire.DeviceProtocol.Vote;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The steps of a parallel attempt after the votes: collects t partial signatures and combines them.
 * The additive chain differs only in asking one signer at a time. See {@code docs/cryptography.md}.
 */
final class ParallelRound {
  private ParallelRound() {}

  static void askForPartials(TransitionBuilder step, List<Vote> votes) {
    askNext(step, votes, Map.of());
  }

  /** Asks all signers at once or, in the additive chain of serial mode, the next one. */
  private static void askNext(
      TransitionBuilder step, List<Vote> votes, Map<Integer, RequestEvent.Partial> partials) {
    RequestEvent.AttemptPlanned plan = Attempts.plan(step.stored());
    List<Integer> asked =
        step.resolved().mode() == SigningMode.SERIAL
            ? List.of(nextInChain(step, partials))
            : plan.signers();
    Attempts.ask(
        step,
        new Phase.HandingOut(
            votes,
            Attempts.all(
                step, asked, step.limits().partialDeadline().plus(SliceRound.computingTime(step))),
            partials));
  }

  private static int nextInChain(
      TransitionBuilder step, Map<Integer, RequestEvent.Partial> partials) {
    return Attempts.plan(step.stored()).order().stream()
        .filter(device -> !partials.containsKey(device))
        .findFirst()
        .orElseThrow();
  }

  /**
   * @param passedOn true if the device has asked the next signer itself
   */
  static void onPartial(
      TransitionBuilder step, int device, PartiallySigned message, boolean passedOn) {
    if (!(step.progress().phase() instanceof Phase.HandingOut phase)) {
      return;
    }
    RequestEvent.Partial partial =
        new RequestEvent.Partial(device, message.y(), message.signature());
    RequestEvent.Partial before = phase.partials().get(device);
    // A device seals its value again for each repeat, so those bytes differ.
    if (before == null
        ? !phase.waiting().containsKey(device) && !RoutedHops.isRouted(step, device)
        : before.y().equals(partial.y()) || step.resolved().hasSealedResult()) {
      return;
    }
    try {
      if (!Attempts.signedBy(
          step, device, signedBytes(step, phase, partial), partial.signature())) {
        Attempts.failBecauseOf(step, device, "partial:signature");
        return;
      }
    } catch (CheckFailed e) {
      Attempts.failBecauseOf(step, device, e.check());
      return;
    }
    if (before != null) {
      // Two different signed values for one header prove cheating.
      Attempts.failBecauseOf(step, device, "partial:two");
      return;
    }
    Phase.HandingOut next =
        new Phase.HandingOut(
            phase.votes(),
            With.out(phase.waiting(), device),
            With.entry(phase.partials(), device, partial));
    step.phase(next);
    if (next.partials().size() == Attempts.plan(step.stored()).signers().size()) {
      combine(step, next);
    } else if (next.waiting().isEmpty() && passedOn && RoutedHops.isRouted(step, device)) {
      Pending pending = RoutedHops.awaited(step, step.limits().partialDeadline());
      step.phase(next.waitingFor(Map.of(nextInChain(step, next.partials()), pending)));
    } else if (next.waiting().isEmpty()) {
      askNext(step, next.votes(), next.partials());
    }
  }

  private static Octets signedBytes(
      TransitionBuilder step, Phase.HandingOut phase, RequestEvent.Partial partial) {
    HeaderHash header = Attempts.header(step).hash();
    if (step.resolved().slice().isPresent()) {
      return Contributions.receipt(
          header, partial.device(), SliceRound.statement(step, phase.votes(), partial));
    }
    if (step.resolved().hasSealedResult()) {
      if (partial.y().length() > SealedPartials.MAX_SEALED) {
        throw new CheckFailed("partial:length", "the sealed value is too long");
      }
      return PartialSealing.signed(
          header, partial.device(), commitments(phase.votes()), partial.y());
    }
    if (KeyType.of(step.resolved().key()).needsNonces()) {
      return Contributions.frostPartial(
          header, partial.device(), commitments(phase.votes()), partial.y());
    }
    PublicRecord record = step.resolved().record();
    return SignedOctets.partial(
        record, header, PartialSignature.decode(record, partial.device(), partial.y()));
  }

  /** Returns the sealed values as the result, which only the requester can combine. */
  private static Octets sealed(TransitionBuilder step, Phase.Combining values) {
    Map<Integer, Octets> commitments = commitments(values.votes());
    RequestEvent.AttemptPlanned plan = Attempts.plan(step.stored());
    List<SealedPartials.Part> parts =
        values.partials().stream()
            .map(one ->
                new SealedPartials.Part(
                    one.device(), one.y(), one.signature(), commitments.get(one.device())))
            .toList();
    return new SealedPartials(plan.attempt(), plan.keyId(), plan.row(), parts).encode();
  }

  private static void combine(TransitionBuilder step, Phase.HandingOut phase) {
    List<RequestEvent.Partial> partials =
        phase.partials().values().stream()
            .sorted(Comparator.comparingInt(RequestEvent.Partial::device))
            .toList();
    Phase.Combining values = new Phase.Combining(phase.votes(), partials, List.of());
    step.phase(values);
    if (step.resolved().hasSealedResult()) {
      DeviceReplyHandler.finish(step, values, sealed(step, values));
      return;
    }
    if (step.resolved().slice().isPresent()) {
      compute(step, SliceRound.job(step, values));
      return;
    }
    compute(
        step,
        switch (KeyType.of(step.resolved().key())) {
          case RSA ->
              new CombineJob.Combine(
                  step.resolved(),
                  Attempts.header(step),
                  values(step, partials),
                  usesOffsets(step));
          case ED25519 ->
              new CombineJob.Aggregate(
                  step.resolved(),
                  commitments(phase.votes()),
                  partials.stream()
                      .collect(
                          Collectors.toMap(RequestEvent.Partial::device, RequestEvent.Partial::y)));
        });
  }

  /** Asks every signer for a proof of correctness. This happens only after combining has failed. */
  static void prove(TransitionBuilder step, Phase.Combining phase, int entry) {
    List<Integer> signers = Attempts.plan(step.stored()).signers();
    Attempts.ask(
        step,
        new Phase.Proving(
            SliceRound.ofEntry(step, phase.partials(), entry),
            List.of(),
            0,
            entry,
            Attempts.all(step, signers, step.limits().partialDeadline()),
            Map.of()));
  }

  static boolean usesOffsets(TransitionBuilder step) {
    return KeyEpochs.usesOffsets(step.ring(), step.resolved().record());
  }

  static void compute(TransitionBuilder step, CombineJob job) {
    step.effect(new RequestEffect.Compute(Attempts.plan(step.stored()).attempt(), job));
  }

  static List<PartialSignature> values(
      TransitionBuilder step, List<RequestEvent.Partial> partials) {
    return partials.stream()
        .map(p -> PartialSignature.decode(step.resolved().record(), p.device(), p.y()))
        .toList();
  }

  static Map<Integer, Octets> commitments(List<Vote> votes) {
    return votes.stream()
        .collect(
            Collectors.toMap(Vote::device, vote -> Contributions.commitment(vote.signature())));
  }
}
