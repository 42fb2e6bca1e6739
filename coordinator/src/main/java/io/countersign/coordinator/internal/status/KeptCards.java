package io.countersign.coordinator.internal.status;

import io.countersign.assessment.internal.SignOfLife;
import io.countersign.coordinator.internal.health.Health;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.node.KeptCard;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Derives the state of an approver's key that nodes store for them, such as usable, locked or lost,
 * from those nodes' reports to the coordinator.
 */
public final class KeptCards {
  /**
   * The order in which the nodes' reports prevail: one usable copy suffices, and a card is lost
   * only if every node says so.
   */
  private static final List<String> BEST_FIRST =
      List.of(
          SignOfLife.UP, SignOfLife.UNKNOWN, SignOfLife.LOCKED, SignOfLife.DOWN, SignOfLife.LOST);

  private KeptCards() {}

  /** Returns the state, without an age; nothing for a card that no node keeps. */
  public static Optional<SignOfLife> of(Ring ring, Health health, Ring.Agent card) {
    return ring.policy().delegations().trustedBy(card.name()).stream()
        .map(node -> at(node, health, card))
        .min(Comparator.comparingInt(sign -> BEST_FIRST.indexOf(sign.state())));
  }

  /**
   * Returns true if nodes keep the card's key, and all of them that are in {@code nodes} report it
   * lost.
   */
  public static boolean isLostAt(List<String> nodes, Ring ring, Health health, Ring.Agent card) {
    List<String> keepers = ring.policy().delegations().trustedBy(card.name());
    return !keepers.isEmpty()
        && keepers.stream()
            .filter(nodes::contains)
            .allMatch(node -> at(node, health, card).state().equals(SignOfLife.LOST));
  }

  private static SignOfLife at(String node, Health health, Ring.Agent card) {
    String name = card.name();
    if (health.node(node).filter(Health.Node::reachable).isEmpty()) {
      return new SignOfLife(name, SignOfLife.DOWN, -1, node + " does not answer");
    }
    return KeptCard.read(health.policyOf(name, node), card.serial())
        .map(kept ->
            switch (kept) {
              case USABLE -> new SignOfLife(name, SignOfLife.UP, -1, "");
              case LOCKED -> new SignOfLife(name, SignOfLife.LOCKED, -1, "at " + node);
              case GONE ->
                  new SignOfLife(name, SignOfLife.LOST, -1, node + " does not have its key");
            })
        .orElseGet(() -> SignOfLife.unknown(name, node + " does not say whether it has the key"));
  }
}
