package io.countersign.coordinator.internal.request;

import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.coordinator.internal.support.With;
import io.countersign.protocol.thresholdrsa.ProofOfCorrectness;
import io.countersign.protocol.wire.DeviceProtocol.Hop;
import io.countersign.protocol.wire.DeviceProtocol.Vote;
import java.util.List;
import java.util.Map;

/**
 * The phase of the running attempt. It is never stored: after a restart the attempt starts again
 * from voting, and devices repeat their replies. Maps are keyed by device index.
 */
public sealed interface Phase {
  /** Returns the awaited replies. */
  default Map<Integer, Pending> waiting() {
    return Map.of();
  }

  /** Returns a copy with different awaited replies. */
  default Phase waitingFor(Map<Integer, Pending> waiting) {
    return this;
  }

  /** No attempt runs. */
  record Idle() implements Phase {}

  /** Every signer was asked for its vote. */
  record Voting(Map<Integer, Pending> waiting, Map<Integer, Vote> votes) implements Phase {
    public Voting {
      waiting = Map.copyOf(waiting);
      votes = Map.copyOf(votes);
    }

    @Override
    public Phase waitingFor(Map<Integer, Pending> others) {
      return new Voting(others, votes);
    }
  }

  /** Every signer was asked for its partial signature. */
  record HandingOut(
      List<Vote> votes, Map<Integer, Pending> waiting, Map<Integer, RequestEvent.Partial> partials)
      implements Phase {
    public HandingOut {
      votes = List.copyOf(votes);
      waiting = Map.copyOf(waiting);
      partials = Map.copyOf(partials);
    }

    @Override
    public Phase waitingFor(Map<Integer, Pending> others) {
      return new HandingOut(votes, others, partials);
    }
  }

  /** The signer after the last hop was asked for its hop. */
  record Chaining(List<Vote> votes, List<Hop> hops, Map<Integer, Pending> waiting)
      implements Phase {
    public Chaining {
      votes = List.copyOf(votes);
      hops = List.copyOf(hops);
      waiting = Map.copyOf(waiting);
    }

    @Override
    public Phase waitingFor(Map<Integer, Pending> others) {
      return new Chaining(votes, hops, others);
    }
  }

  /** The values are being combined. One of {@code partials} and {@code hops} is empty. */
  record Combining(List<Vote> votes, List<RequestEvent.Partial> partials, List<Hop> hops)
      implements Phase {
    public Combining {
      votes = List.copyOf(votes);
      partials = List.copyOf(partials);
      hops = List.copyOf(hops);
    }
  }

  /**
   * A value is wrong and proofs are awaited: from every signer in parallel mode, or from those
   * whose hop had none in serial mode. One of {@code partials} and {@code hops} is empty.
   *
   * @param accuser as in {@link Blaming}
   * @param entry the index of a slice's entry whose values these are; otherwise 0
   */
  record Proving(
      List<RequestEvent.Partial> partials,
      List<Hop> hops,
      int accuser,
      int entry,
      Map<Integer, Pending> waiting,
      Map<Integer, ProofOfCorrectness> proofs)
      implements Phase {
    public Proving {
      partials = List.copyOf(partials);
      hops = List.copyOf(hops);
      waiting = Map.copyOf(waiting);
      proofs = Map.copyOf(proofs);
    }

    @Override
    public Phase waitingFor(Map<Integer, Pending> others) {
      return new Proving(partials, hops, accuser, entry, others, proofs);
    }

    Proving with(int device, ProofOfCorrectness proof) {
      return new Proving(
          partials,
          hops,
          accuser,
          entry,
          With.out(waiting, device),
          With.entry(proofs, device, proof));
    }
  }

  /**
   * The proofs are being verified to find the culprits.
   *
   * @param accuser the device that reported a wrong hop; 0 if the coordinator's own check failed
   */
  record Blaming(int accuser) implements Phase {}
}
