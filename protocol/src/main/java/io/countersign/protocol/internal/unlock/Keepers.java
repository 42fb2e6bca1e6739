package io.countersign.protocol.internal.unlock;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.Threshold;
import java.util.List;
import java.util.Optional;

/**
 * The cards that can unlock one device's share of one key, and how many of them it takes.
 *
 * @param need L, the key's quorum at the device
 * @param cards the M cards, ordered by name
 */
public record Keepers(int need, List<Keeper> cards) {
  /** The most cards. With more, an offer would not fit into one message. */
  public static final int MOST = 12;

  /**
   * An approver's card.
   *
   * @param agreement SubjectPublicKeyInfo of its agreement key
   */
  public record Keeper(String name, Octets agreement) {}

  public Keepers {
    cards = List.copyOf(cards);
  }

  /**
   * Returns the unrevoked, enrolled approvers of the key at the device. For a device that is yet to
   * receive a share, they are those that the pending order names.
   */
  public static Keepers of(Ring ring, String key, String device) {
    Optional<Ring.KeySet> held = ring.key(key).filter(set -> set.indexOf(device).isPresent());
    if (held.isPresent()) {
      return of(
          ring,
          ring.quorum(held.get(), device),
          ring.agentsOf(device, key).stream().map(Ring.Agent::name).toList());
    }
    return ring.policy().custody().reshares().stream()
        .filter(order -> order.key().equals(key))
        .flatMap(order -> order.devices().stream())
        .filter(holder -> holder.device().equals(device))
        .findFirst()
        .map(holder -> of(ring, holder.quorum(), holder.approvers()))
        .orElseGet(() -> new Keepers(KeyRecord.MIN_QUORUM, List.of()));
  }

  private static Keepers of(Ring ring, int need, List<String> names) {
    return new Keepers(need, names.stream().sorted().flatMap(n -> card(ring, n).stream()).toList());
  }

  /** Returns an approver's current card, unless it is revoked or has no enrolment. */
  public static Optional<Keeper> card(Ring ring, String name) {
    if (ring.agent(name).filter(agent -> !ring.revokes(agent)).isEmpty()) {
      return Optional.empty();
    }
    AccessPolicy policy = ring.policy();
    return policy
        .person(name)
        .map(AccessPolicy.Person::enrolment)
        .or(() -> policy.machine(name).map(AccessPolicy.Machine::enrolment))
        .filter(text -> !text.isEmpty())
        .map(text -> new Keeper(name, Octets.ofHex(Enrolment.verified(text).agreementKey())));
  }

  /** Returns the reason why these cards cannot lock a share, if there is one. */
  public Optional<String> obstacle() {
    if (cards.size() > MOST) {
      return Optional.of(
          "it has %d approvers, and a lock takes at most %d".formatted(cards.size(), MOST));
    }
    if (need < KeyRecord.MIN_QUORUM || cards.size() < need) {
      return Optional.of(
          "its quorum is %d, and %d of its approvers have an enrolled card: enrol more"
              .formatted(need, cards.size()));
    }
    return Optional.empty();
  }

  public List<String> names() {
    return cards.stream().map(Keeper::name).toList();
  }

  Threshold threshold() {
    return new Threshold(need, cards.size());
  }

  /** Returns the index of a card's share, from 1; 0 if it has none. */
  int index(String name) {
    return names().indexOf(name) + 1;
  }

  /** Returns the names of the cards that another lock has too. */
  public List<String> namesAlsoIn(Keepers other) {
    return cards.stream().filter(other.cards::contains).map(Keeper::name).toList();
  }
}
