package io.countersign.coordinator;

import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.ProofOfCorrectness;
import io.countersign.protocol.thresholdrsa.SessionHeader;
import io.countersign.protocol.wire.DeviceProtocol.Proved;

/**
 * An attempt that failed, in either mode, while the proofs come in that name who is to blame (I4).
 */
final class Proofs {
  private Proofs() {}

  static void onProof(Turn turn, int device, Proved message) {
    if (!(turn.progress().phase() instanceof Phase.Proving phase)
        || !phase.waiting().containsKey(device)) {
      return;
    }
    try {
      turn.phase(
          phase.with(device, ProofOfCorrectness.decode(turn.matter().record(), message.proof())));
      blameWhenAllAnswered(turn);
    } catch (CheckFailed e) {
      Attempts.failBecauseOf(turn, device, e.check());
    }
  }

  /** A device will give no proof. */
  static void withoutProof(Turn turn, int device) {
    Phase phase = turn.progress().phase();
    turn.phase(phase.waitingFor(With.out(phase.waiting(), device)));
    blameWhenAllAnswered(turn);
  }

  static void blameWhenAllAnswered(Turn turn) {
    if (turn.progress().phase() instanceof Phase.Proving phase && phase.waiting().isEmpty()) {
      turn.phase(new Phase.Blaming(phase.accuser()));
      SessionHeader header = Attempts.header(turn);
      Parallel.compute(
          turn,
          phase.hops().isEmpty()
              ? new CombineJob.Blame(
                  turn.matter(), header, Parallel.values(turn, phase.partials()), phase.proofs())
              : new CombineJob.BlameHops(
                  turn.matter(), header, Serial.chain(turn, phase.hops(), phase.proofs())));
    }
  }
}
