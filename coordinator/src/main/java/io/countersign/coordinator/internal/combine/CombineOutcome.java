package io.countersign.coordinator.internal.combine;

import io.countersign.protocol.thresholdrsa.Culprit;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.Signature;
import java.util.List;

/** The result of a {@link CombineJob}. */
public sealed interface CombineOutcome {
  /** A request's signature, or a slice's. The type {@link Signature} is always verified (I4). */
  record Combined(List<Signature> signatures) implements CombineOutcome {
    public Octets octets() {
      return Octets.join(signatures.stream().map(Signature::octets).toList());
    }
  }

  /**
   * Some value is wrong, so every signer must prove its own correct.
   *
   * @param entry its index in a slice; otherwise 0
   */
  record NeedsProofs(int entry) implements CombineOutcome {}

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
