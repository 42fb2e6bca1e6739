package io.countersign.protocol.thresholdrsa;

import java.util.List;

/**
 * The result of checking the proofs of a failed attempt.
 *
 * @param culprits devices that sent an invalid value or proof; an honest device is never among them
 * @param unproven devices that sent no proof; they count as unresponsive, not as cheaters
 */
public record Blame(List<Culprit> culprits, List<Integer> unproven) {
  /** Copies the lists. */
  public Blame {
    culprits = List.copyOf(culprits);
    unproven = List.copyOf(unproven);
  }
}
