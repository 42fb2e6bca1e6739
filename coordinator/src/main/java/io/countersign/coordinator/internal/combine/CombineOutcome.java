package io.countersign.coordinator.internal.combine;

import io.countersign.protocol.thresholdrsa.Culprit;
import io.countersign.protocol.thresholdrsa.Signature;
import java.util.List;

/** The result of a {@link CombineJob}. */
public sealed interface CombineOutcome {
  /** A verified signature; the type {@link Signature} has no unverified instances (I4). */
  record Combined(Signature signature) implements CombineOutcome {}

  /** Some value is wrong, so every signer must prove its own correct. */
  record NeedsProofs() implements CombineOutcome {}

  /**
   * The devices found at fault.
   *
   * @param culprits devices that gave wrong values
   * @param unproven devices that gave no proof; they count as unresponsive, not as culprits
   */
  record Blamed(List<Culprit> culprits, List<Integer> unproven) implements CombineOutcome {
    public Blamed {
      culprits = List.copyOf(culprits);
      unproven = List.copyOf(unproven);
    }
  }

  /** An internal error: values that were already checked do not match the header. */
  record Broken(String detail) implements CombineOutcome {}
}
