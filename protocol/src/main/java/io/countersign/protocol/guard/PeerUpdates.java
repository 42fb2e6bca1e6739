package io.countersign.protocol.guard;

import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.DerivedKey;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Tells a node when the configuration has added or replaced its peers of one role. Not thread-safe.
 */
final class PeerUpdates {
  private final Ring ring;
  private final Role role;
  private final AgreementKey own;
  private final Map<String, String> serials = new HashMap<>();
  private long sequence = -1;

  /**
   * @param own the node's agreement key; the caller keeps ownership
   */
  PeerUpdates(Ring ring, Role role, AgreementKey own) {
    this.ring = ring;
    this.role = role;
    this.own = own;
  }

  /**
   * Passes on each party that is new since the last call, or has new keys, with its pairwise
   * secret.
   */
  void deliver(BiConsumer<Ring.Party, DerivedKey> taker) {
    Ring now = ring.snapshot();
    if (now.sequence() == sequence) {
      return;
    }
    for (Ring.Party party : now.parties(role)) {
      if (!party.serial().equals(serials.get(party.name()))) {
        taker.accept(party, PairSecret.of(now.name(), own, party.agreement()));
        serials.put(party.name(), party.serial());
      }
    }
    sequence = now.sequence();
  }
}
