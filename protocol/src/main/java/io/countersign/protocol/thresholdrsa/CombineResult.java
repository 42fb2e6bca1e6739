package io.countersign.protocol.thresholdrsa;

import java.util.List;

/** The result of combining partial signatures. */
public sealed interface CombineResult {
  /** A verified signature. */
  record Combined(Signature signature) implements CombineResult {}

  /** All values are in the group, but at least one is wrong. Ask every signer for its proof. */
  record NeedsProofs() implements CombineResult {}

  /** Some values are invalid on their own, so their senders can be blamed without proofs. */
  record BadPartials(List<Culprit> culprits) implements CombineResult {
    /** Copies the list. */
    public BadPartials {
      culprits = List.copyOf(culprits);
    }
  }
}
