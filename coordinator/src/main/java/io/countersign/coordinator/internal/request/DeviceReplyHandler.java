package io.countersign.coordinator.internal.request;

import io.countersign.coordinator.internal.combine.CombineOutcome;
import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.coordinator.internal.event.RequestState;
import io.countersign.coordinator.internal.event.ResolvedRequest;
import io.countersign.coordinator.internal.support.With;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.custody.AutomaticRecord;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.evidence.internal.key.Contributions;
import io.countersign.protocol.evidence.internal.request.Refusals;
import io.countersign.protocol.internal.ed25519.NonceCommitment;
import io.countersign.protocol.internal.policy.RevocationRule;
import io.countersign.protocol.thresholdrsa.Culprit;
import io.countersign.protocol.thresholdrsa.HeaderHash;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.DeviceProtocol.Vote;
import io.countersign.protocol.wire.Refusal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Processes the signers' replies and the combining results of a request's running attempt. */
final class DeviceReplyHandler {
  /** The number of attempts that a device remembers per request. */
  private static final int USED_SKIP = 64;

  private static final long BUSY_PAUSE_MIN_MILLIS = 20;
  private static final long BUSY_PAUSE_MAX_MILLIS = 1000;

  private DeviceReplyHandler() {}

  /** Processes a device's reply. Replies that do not belong to the running attempt are ignored. */
  static void on(TransitionBuilder step, String from, DeviceProtocol message) {
    if (message instanceof DeviceProtocol.Voted m) {
      signer(step, from, m.attempt(), m.header(), m.device()).ifPresent(i -> onVoted(step, i, m));
    } else if (message instanceof DeviceProtocol.PartiallySigned m) {
      signer(step, from, m.attempt(), m.header(), m.device())
          .ifPresent(i -> ParallelRound.onPartial(step, i, m, /* passedOn= */ false));
    } else if (message instanceof DeviceProtocol.RoutedPartial m) {
      signer(step, from, m.signed().attempt(), m.signed().header(), m.signed().device())
          .ifPresent(i -> ParallelRound.onPartial(step, i, m.signed(), /* passedOn= */ true));
    } else if (message instanceof DeviceProtocol.HopSigned m) {
      signer(step, from, m.attempt(), m.header(), m.hop().device())
          .ifPresent(i -> SerialRound.onHop(step, i, m));
    } else if (message instanceof DeviceProtocol.RoutedHop m) {
      signer(step, from, m.signed().attempt(), m.signed().header(), m.signed().hop().device())
          .ifPresent(i -> RoutedHops.onHop(step, i, m));
    } else if (message instanceof DeviceProtocol.RoutedRefusal m) {
      step.resolved().key().indexOf(from).ifPresent(i -> RoutedHops.onRefusal(step, i, m));
    } else if (message instanceof DeviceProtocol.Proved m) {
      signer(step, from, m.attempt(), m.header(), m.device())
          .ifPresent(i -> Proofs.onProof(step, i, m));
    } else if (message instanceof DeviceProtocol.Refused m) {
      waitedFor(step, from, m.attempt()).ifPresent(i -> onRefused(step, i, m.refusal()));
    }
  }

  private static Optional<Integer> signer(
      TransitionBuilder step, String from, int attempt, Octets header, int claimed) {
    if (step.isIdle()) {
      return Optional.empty();
    }
    RequestEvent.AttemptPlanned plan = Attempts.plan(step.stored());
    if (plan.attempt() != attempt || !plan.header().equals(header)) {
      return Optional.empty();
    }
    Optional<Integer> index = step.resolved().key().indexOf(from).filter(plan.signers()::contains);
    if (index.isPresent() && index.get() != claimed) {
      step.note(from + " answered as device " + claimed + ", it is device " + index.get());
      return Optional.empty();
    }
    return index;
  }

  private static Optional<Integer> waitedFor(TransitionBuilder step, String from, int attempt) {
    if (step.isIdle() || Attempts.plan(step.stored()).attempt() != attempt) {
      return Optional.empty();
    }
    return step.resolved()
        .key()
        .indexOf(from)
        .filter(step.progress().phase().waiting()::containsKey);
  }

  private static void onVoted(TransitionBuilder step, int device, DeviceProtocol.Voted message) {
    if (!(step.progress().phase() instanceof Phase.Voting phase)
        || !phase.waiting().containsKey(device)) {
      return;
    }
    HeaderHash header = new HeaderHash(message.header());
    Ring.Party voter = step.ring().party(step.resolved().nameOf(device)).orElseThrow();
    int commitmentBytes = step.resolved().requests().size() * NonceCommitment.BYTES;
    if (!Contributions.isVote(
        step.resolved().key(), voter, header, device, message.signature(), commitmentBytes)) {
      Attempts.failBecauseOf(step, device, "vote:signature");
      return;
    }
    // The signers check a slice's many points anyway, and the coordinator only if one objects.
    if (step.resolved().slice().isEmpty() && !Contributions.hasValidPoints(message.signature())) {
      Attempts.failBecauseOf(step, device, "vote:commitment");
      return;
    }
    Phase.Voting next =
        new Phase.Voting(
            With.out(phase.waiting(), device),
            With.entry(phase.votes(), device, new Vote(device, message.signature())));
    step.phase(next);
    if (!next.waiting().isEmpty()) {
      return;
    }
    List<Vote> votes = Attempts.inOrder(next.votes());
    if (step.resolved().headerMode() == SigningMode.PARALLEL) {
      ParallelRound.askForPartials(step, votes);
    } else {
      SerialRound.next(step, votes, List.of());
    }
  }

  /**
   * Handles a signer's refusal. It counts only against that signer, unless the coordinator can
   * confirm an accusation itself.
   */
  private static void onRefused(TransitionBuilder step, int device, Refusal refusal) {
    Phase phase = step.progress().phase();
    if (refusal.code() == Refusal.Code.BUSY) {
      onBusy(step, device, refusal);
      return;
    }
    if (phase instanceof Phase.Proving) {
      Proofs.withoutProof(step, device);
      return;
    }
    if (phase instanceof Phase.HandingOut handingOut && refusal.check().equals("vote:commitment")) {
      for (Vote vote : handingOut.votes()) {
        if (!Contributions.hasValidPoints(vote.signature())) {
          Attempts.failBecauseOf(step, vote.device(), refusal.check());
          return;
        }
      }
    }
    String name = step.resolved().nameOf(device);
    String reason = name + " refused: " + refusal.check() + ": " + refusal.detail();
    boolean unwilling =
        refusal.code() == Refusal.Code.BAD_REQUEST
            || (refusal.code() == Refusal.Code.NOT_AUTHORIZED && refusal.need() == 0)
            || refusal.check().equals(RevocationRule.CHECK)
            || (AutomaticRecord.LASTING_REFUSALS.contains(refusal.check())
                && AutomaticRecord.isDeclared(step.ring(), step.resolved().request()));
    // Exclude a device only if it rejects the request itself. After its vote, a refusal concerns
    // only the attempt. A device that is behind on configuration may refuse for that reason alone.
    boolean forGood =
        unwilling
            && phase instanceof Phase.Voting
            && !step.health().isBehind(name, step.ring().sequence());
    if (forGood) {
      Attempts.fail(
          step,
          reason,
          List.of(new RequestEvent.Exclusion(device, refusal.check(), false)),
          List.of());
    } else if (refusal.code() == Refusal.Code.BAD_CONTRIBUTION
        && phase instanceof Phase.Chaining chaining
        && !chaining.hops().isEmpty()) {
      step.note(reason);
      SerialRound.onAccusation(step, device, chaining);
    } else if (refusal.check().equals("header:epoch") && isBeingReshared(step)) {
      Attempts.fail(step, reason, List.of(), List.of());
    } else if (refusal.code() == Refusal.Code.ATTEMPT_USED) {
      onUsed(step, name, reason);
    } else {
      Attempts.fail(step, reason, List.of(), List.of(name));
    }
  }

  /** Returns true if a device can honestly be an epoch ahead of this coordinator. */
  private static boolean isBeingReshared(TransitionBuilder step) {
    return ReshareOrder.pending(step.ring(), step.resolved().key().name(), step.wallClock())
        .isPresent();
  }

  /**
   * Handles a device that knows this attempt number from an earlier coordinator incarnation, by
   * retrying with a higher one. One device's claim advances the number by one, and counts against
   * the device if repeated. If several devices agree, many numbers are skipped, because a dishonest
   * coordinator may have used them up.
   */
  private static void onUsed(TransitionBuilder step, String device, String reason) {
    TransientState before = step.progress();
    boolean first = !before.used().contains(device) && !before.strikes().containsKey(device);
    boolean others = before.used().stream().anyMatch(name -> !name.equals(device));
    step.progress(before.withUsed(device, others ? USED_SKIP : 0));
    Attempts.fail(step, reason, List.of(), first ? List.of() : List.of(device));
  }

  private static void onBusy(TransitionBuilder step, int device, Refusal refusal) {
    Phase phase = step.progress().phase();
    Pending pending = phase.waiting().get(device);
    if (pending == null) {
      return;
    }
    long pause =
        Math.max(
            BUSY_PAUSE_MIN_MILLIS, Math.min(refusal.retryAfterMillis(), BUSY_PAUSE_MAX_MILLIS));
    Pending later = pending.later(step.now(), Duration.ofMillis(pause));
    step.phase(phase.waitingFor(With.entry(phase.waiting(), device, later)));
  }

  /** Processes the result of a combining job. */
  static void onComputed(TransitionBuilder step, int attempt, CombineOutcome outcome) {
    if (step.isIdle() || Attempts.plan(step.stored()).attempt() != attempt) {
      return;
    }
    Phase phase = step.progress().phase();
    if (outcome instanceof CombineOutcome.Combined combined
        && phase instanceof Phase.Combining values) {
      finish(step, SliceRound.stored(step, values), combined.octets());
    } else if (outcome instanceof CombineOutcome.NeedsProofs(int entry)
        && phase instanceof Phase.Combining values) {
      ParallelRound.prove(step, values, entry);
    } else if (outcome instanceof CombineOutcome.Blamed blamed) {
      onBlamed(step, phase instanceof Phase.Blaming b ? b.accuser() : 0, blamed);
    } else if (outcome instanceof CombineOutcome.Broken broken) {
      Attempts.fail(step, broken.detail(), List.of(), List.of());
    } else if (!(outcome instanceof CombineOutcome.Combined
        || outcome instanceof CombineOutcome.NeedsProofs)) {
      // Those two are ignored if the attempt has left the combining phase.
      throw new IllegalStateException("no handler for " + outcome.getClass());
    }
  }

  /**
   * Commits the result, unless the request lost its grounds during the attempt.
   *
   * @param result a verified signature, or the values that were sealed to the requester
   */
  static void finish(TransitionBuilder step, Phase.Combining values, Octets result) {
    if (step.resolved().whyOver(step.ring()).isPresent()) {
      // The key or requester was removed meanwhile. The rest of this step fails the request.
      step.phase(new Phase.Idle());
      return;
    }
    Optional<String> paused =
        QuorumView.of(step).whyPaused().or(QuorumView.of(step)::whyNotResumed);
    if (paused.isPresent()) {
      Attempts.fail(step, paused.get(), List.of(), List.of());
      return;
    }
    if (!Quorums.confirm(step)) {
      Attempts.fail(
          step, "approvals stopped counting while the devices signed", List.of(), List.of());
      return;
    }
    RequestState decided = step.progress().mandate().orElse(step.stored());
    RequestEvent.AttemptPlanned plan = Attempts.plan(step.stored());
    step.emit(
        new RequestEvent.Combined(
            plan.attempt(),
            plan.header(),
            result,
            values.votes(),
            values.partials(),
            values.hops(),
            step.ring().sequence(),
            Refusals.lines(decided.declined()),
            step.seconds()));
    step.phase(new Phase.Idle());
  }

  private static void onBlamed(TransitionBuilder step, int accuser, CombineOutcome.Blamed blamed) {
    ResolvedRequest resolved = step.resolved();
    List<RequestEvent.Exclusion> excluded = new ArrayList<>();
    List<String> reasons = new ArrayList<>();
    for (Culprit culprit : blamed.culprits()) {
      excluded.add(new RequestEvent.Exclusion(culprit.device(), culprit.check(), true));
      reasons.add(
          resolved.nameOf(culprit.device()) + " gave a wrong value (" + culprit.check() + ")");
    }
    List<String> unresponsive =
        new ArrayList<>(blamed.unproven().stream().map(resolved::nameOf).toList());
    unresponsive.forEach(name -> reasons.add(name + " gave no proof"));
    if (reasons.isEmpty() && accuser != 0) {
      unresponsive.add(resolved.nameOf(accuser));
      reasons.add(resolved.nameOf(accuser) + " accused others, and their proofs hold");
    }
    if (reasons.isEmpty()) {
      // Proofs cover only the squares of the values, so they can all hold for a wrong signature.
      // Nobody is blamed, but the same signer set would fail again.
      List<Integer> signers = Attempts.plan(step.stored()).signers();
      String resting = resolved.nameOf(signers.get(step.progress().failures() % signers.size()));
      unresponsive.add(resting);
      reasons.add("the signature is wrong although all proofs hold; retrying without " + resting);
    }
    Attempts.fail(step, String.join(", ", reasons), excluded, unresponsive);
  }
}
