package io.countersign.device;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.unlock.Keepers;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.HashMap;
import java.util.Map;

/**
 * Tells which cards the current record has neither revoked nor replaced. Reading a card verifies
 * its enrolment, so each result is kept until the next record. Not thread-safe.
 */
final class CardsInForce {
  private final Ring ring;
  private final Map<Keepers.Keeper, Boolean> known = new HashMap<>();
  private Octets record = Octets.EMPTY;

  CardsInForce(Ring ring) {
    this.ring = ring;
  }

  boolean contains(Keepers.Keeper card) {
    Ring current = ring.snapshot();
    if (!current.hash().equals(record)) {
      known.clear();
      record = current.hash();
    }
    return known.computeIfAbsent(
        card, one -> Keepers.card(current, one.name()).filter(one::equals).isPresent());
  }
}
