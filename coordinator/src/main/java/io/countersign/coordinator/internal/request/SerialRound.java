package io.countersign.coordinator.internal.request;

import io.countersign.coordinator.internal.combine.CombineJob;
import io.countersign.coordinator.internal.event.ResolvedRequest;
import io.countersign.coordinator.internal.support.With;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.Hop;
import io.countersign.protocol.thresholdrsa.PartialSignature;
import io.countersign.protocol.thresholdrsa.ProofOfCorrectness;
import io.countersign.protocol.thresholdrsa.SignedOctets;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.DeviceProtocol.HopSigned;
import io.countersign.protocol.wire.DeviceProtocol.Vote;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The steps of a serial attempt after the votes: passes the value from signer to signer, one hop
 * each. See {@code docs/cryptography.md}.
 */
final class SerialRound {
  private SerialRound() {}

  /** Asks the next signer for its hop. */
  static void next(TransitionBuilder step, List<Vote> votes, List<DeviceProtocol.Hop> hops) {
    int device = Attempts.plan(step.stored()).order().get(hops.size());
    Pending pending = Pending.from(step.now(), step.limits().hopDeadline());
    Attempts.ask(step, new Phase.Chaining(votes, hops, Map.of(device, pending)));
  }

  static void onHop(TransitionBuilder step, int device, HopSigned message) {
    if (!(step.progress().phase() instanceof Phase.Chaining phase)
        || !phase.waiting().containsKey(device)) {
      return;
    }
    List<DeviceProtocol.Hop> hops = With.added(phase.hops(), message.hop());
    try {
      Hop hop = chain(step, hops, Map.of()).get(phase.hops().size());
      if (message.hop().device() != device
          || !Attempts.signedBy(
              step,
              device,
              SignedOctets.hop(step.resolved().record(), Attempts.header(step).hash(), hop),
              message.hop().signature())) {
        Attempts.failBecauseOf(step, device, "hop:signature");
        return;
      }
    } catch (CheckFailed e) {
      Attempts.failBecauseOf(step, device, e.check());
      return;
    }
    proceed(step, phase.votes(), hops);
  }

  /** Asks for the next hop, or has the signature finished after the last. */
  static void proceed(TransitionBuilder step, List<Vote> votes, List<DeviceProtocol.Hop> hops) {
    if (hops.size() < step.resolved().threshold()) {
      next(step, votes, hops);
      return;
    }
    step.phase(new Phase.Combining(votes, List.of(), hops));
    ParallelRound.compute(
        step,
        new CombineJob.Finish(step.resolved(), Attempts.header(step), chain(step, hops, Map.of())));
  }

  /**
   * Handles a device's claim that an earlier hop is wrong. The claim alone blames nobody: the
   * coordinator verifies the proofs itself, and only now requests the one for the last hop but one.
   */
  static void onAccusation(TransitionBuilder step, int accuser, Phase.Chaining phase) {
    List<Integer> unproven =
        phase.hops().stream()
            .filter(hop -> hop.proof().length() == 0)
            .map(DeviceProtocol.Hop::device)
            .toList();
    Map<Integer, Pending> waiting = Attempts.all(step, unproven, step.limits().hopDeadline());
    Attempts.ask(step, new Phase.Proving(List.of(), phase.hops(), accuser, 0, waiting, Map.of()));
    Proofs.blameWhenAllAnswered(step);
  }

  /**
   * Decodes the hops. Each takes the previous output as its input; the first takes the base derived
   * from the encoded message.
   *
   * @param later proofs that arrived after their hops, by device
   * @throws CheckFailed {@code partial:length}, {@code proof:length}
   */
  static List<Hop> chain(
      TransitionBuilder step,
      List<DeviceProtocol.Hop> hops,
      Map<Integer, ProofOfCorrectness> later) {
    ResolvedRequest resolved = step.resolved();
    BigInteger yIn = resolved.record().base(resolved.encoded(Attempts.header(step)));
    List<Hop> chain = new ArrayList<>();
    for (DeviceProtocol.Hop hop : hops) {
      int position = chain.size() + 1;
      boolean needed = Hop.needsProof(position, resolved.record().threshold());
      BigInteger y = PartialSignature.decode(resolved.record(), hop.device(), hop.y()).y();
      Optional<ProofOfCorrectness> proof =
          !needed && hop.proof().length() == 0
              ? Optional.ofNullable(later.get(hop.device()))
              : Optional.of(ProofOfCorrectness.decode(resolved.record(), hop.proof()));
      chain.add(new Hop(position, hop.device(), yIn, y, proof));
      yIn = y;
    }
    return chain;
  }
}
