package io.countersign.coordinator.internal.request;

import io.countersign.coordinator.internal.combine.CombineJob;
import io.countersign.coordinator.internal.support.With;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.ProofOfCorrectness;
import io.countersign.protocol.thresholdrsa.SessionHeader;
import io.countersign.protocol.wire.DeviceProtocol.Proved;

/**
 * Collects proofs of correctness after a wrong value, in either mode, to identify the culprit (I4).
 */
final class Proofs {
  private Proofs() {}

  static void onProof(TransitionBuilder step, int device, Proved message) {
    if (!(step.progress().phase() instanceof Phase.Proving phase)
        || !phase.waiting().containsKey(device)) {
      return;
    }
    try {
      step.phase(
          phase.with(device, ProofOfCorrectness.decode(step.resolved().record(), message.proof())));
      blameWhenAllAnswered(step);
    } catch (CheckFailed e) {
      Attempts.failBecauseOf(step, device, e.check());
    }
  }

  /** Stops waiting for a device that refused to give a proof. */
  static void withoutProof(TransitionBuilder step, int device) {
    Phase phase = step.progress().phase();
    step.phase(phase.waitingFor(With.out(phase.waiting(), device)));
    blameWhenAllAnswered(step);
  }

  static void blameWhenAllAnswered(TransitionBuilder step) {
    if (step.progress().phase() instanceof Phase.Proving phase && phase.waiting().isEmpty()) {
      step.phase(new Phase.Blaming(phase.accuser()));
      SessionHeader header =
          step.resolved()
              .header(Attempts.plan(step.stored()).attempt(), Attempts.header(step), phase.entry());
      ParallelRound.compute(
          step,
          phase.hops().isEmpty()
              ? new CombineJob.Blame(
                  step.resolved(),
                  header,
                  ParallelRound.values(step, phase.partials()),
                  phase.proofs(),
                  ParallelRound.usesOffsets(step))
              : new CombineJob.BlameHops(
                  step.resolved(), header, SerialRound.chain(step, phase.hops(), phase.proofs())));
    }
  }
}
