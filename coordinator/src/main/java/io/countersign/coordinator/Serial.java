package io.countersign.coordinator;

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

/** An attempt in serial mode after its votes (CRYPTO.md 3.3, A4). */
final class Serial {
  private Serial() {}

  /** Asks the signer after the given hops. */
  static void next(Turn turn, List<Vote> votes, List<DeviceProtocol.Hop> hops) {
    int device = Attempts.plan(turn.stored()).order().get(hops.size());
    Pending pending = Pending.from(turn.now(), turn.limits().hopDeadline());
    Attempts.ask(turn, new Phase.Chaining(votes, hops, Map.of(device, pending)));
  }

  static void onHop(Turn turn, int device, HopSigned message) {
    if (!(turn.progress().phase() instanceof Phase.Chaining phase)
        || !phase.waiting().containsKey(device)) {
      return;
    }
    List<DeviceProtocol.Hop> hops = With.added(phase.hops(), message.hop());
    try {
      Hop hop = chain(turn, hops, Map.of()).get(phase.hops().size());
      if (message.hop().device() != device
          || !Attempts.signedBy(
              turn,
              device,
              SignedOctets.hop(turn.matter().record(), Attempts.header(turn).hash(), hop),
              message.hop().signature())) {
        Attempts.failBecauseOf(turn, device, "hop:signature");
        return;
      }
    } catch (CheckFailed e) {
      Attempts.failBecauseOf(turn, device, e.check());
      return;
    }
    if (hops.size() < turn.matter().threshold()) {
      next(turn, phase.votes(), hops);
      return;
    }
    turn.phase(new Phase.Combining(phase.votes(), List.of(), hops));
    Parallel.compute(
        turn,
        new CombineJob.Finish(turn.matter(), Attempts.header(turn), chain(turn, hops, Map.of())));
  }

  /**
   * The device says that an earlier hop is wrong. Its word alone blames nobody: the proofs are
   * verified here, and that of the hop before the last is asked for only now.
   */
  static void onAccusation(Turn turn, int accuser, Phase.Chaining phase) {
    List<Integer> unproven =
        phase.hops().stream()
            .filter(hop -> hop.proof().length() == 0)
            .map(DeviceProtocol.Hop::device)
            .toList();
    Map<Integer, Pending> waiting = Attempts.all(turn, unproven, turn.limits().hopDeadline());
    Attempts.ask(turn, new Phase.Proving(List.of(), phase.hops(), accuser, waiting, Map.of()));
    Proofs.blameWhenAllAnswered(turn);
  }

  /**
   * The hops as numbers: each begins where the one before ended, the first at u.
   *
   * @param later proofs that came after their hops, by device
   * @throws CheckFailed {@code partial:length}, {@code proof:length}
   */
  static List<Hop> chain(
      Turn turn, List<DeviceProtocol.Hop> hops, Map<Integer, ProofOfCorrectness> later) {
    Matter matter = turn.matter();
    BigInteger yIn = matter.record().base(matter.encoded(Attempts.header(turn)));
    List<Hop> chain = new ArrayList<>();
    for (DeviceProtocol.Hop hop : hops) {
      int position = chain.size() + 1;
      boolean needed = Hop.needsProof(position, matter.record().threshold());
      BigInteger y = PartialSignature.decode(matter.record(), hop.device(), hop.y()).y();
      Optional<ProofOfCorrectness> proof =
          !needed && hop.proof().length() == 0
              ? Optional.ofNullable(later.get(hop.device()))
              : Optional.of(ProofOfCorrectness.decode(matter.record(), hop.proof()));
      chain.add(new Hop(position, hop.device(), yIn, y, proof));
      yIn = y;
    }
    return chain;
  }
}
