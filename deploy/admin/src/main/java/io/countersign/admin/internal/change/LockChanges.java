package io.countersign.admin.internal.change;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.coordinator.LocksView;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.internal.ReshareOrder;
import io.countersign.protocol.evidence.internal.Roster;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The effect of a change of cards on locked shares. A lock keeps its cards until it is next opened,
 * and only cards in force can open it, so a change can lose a key whose new quorum looks complete.
 */
final class LockChanges {
  private LockChanges() {}

  private record Card(String name, String enrolment) {}

  /** The enrolled cards in force for a key at one device. */
  private record Cards(int need, Set<Card> all) {}

  /** Returns the next step for each locked key whose cards or quorum change. */
  static List<String> reminders(Configuration before, Configuration after) {
    return changed(before, after).stream()
        .map(KeyRecord::name)
        .map(
            key ->
                "key %s is locked for the earlier cards until it is next opened: once this record is active, have the unlock request approved that this command files where needed (or run 'countersign key unlock %s'), or the next loss of a card can lose the key"
                    .formatted(key, key))
        .toList();
  }

  /**
   * Refuses a change after which a key would have its approvers, but too few locks that they open.
   * A revocation that leaves too few approvers anyway is not refused.
   */
  static void requireOpenable(Configuration before, Configuration after, LocksView locks) {
    for (KeyRecord key : changed(before, after)) {
      Map<String, Cards> was = cards(before, key.name());
      Map<String, Cards> is = cards(after, key.name());
      int openable = 0;
      int remaining = 0;
      int staffed = 0;
      for (Map.Entry<String, Cards> device : was.entrySet()) {
        Cards lock = lock(locks, key.name(), device.getKey(), device.getValue());
        Cards next = is.get(device.getKey());
        openable += people(before, lock.all().stream()) >= lock.need() ? 1 : 0;
        if (next != null && people(after, next.all().stream()) >= next.need()) {
          staffed++;
          // A lock that is not reported may be stale, so any card may be one too many to lose.
          boolean doubtful =
              reported(locks, key.name(), device.getKey()).isEmpty()
                  && device.getValue().all().stream()
                      .anyMatch(card -> !next.all().contains(card) && !isRevoked(after, card));
          int staying = people(after, lock.all().stream().filter(next.all()::contains));
          remaining += !doubtful && staying >= lock.need() ? 1 : 0;
        }
      }
      if (Math.min(openable, staffed) >= key.threshold() && remaining < key.threshold()) {
        throw new AdminException(
            Reason.REFUSED,
            "this would lose key %s, because too few of the cards that lock its shares are known to stay in force: first start its devices, add approvers and run 'countersign key unlock %s', then remove or replace one card at a time"
                .formatted(key.name(), key.name()));
      }
    }
  }

  /** Returns how many of the cards can count together: one person counts once. */
  private static int people(Configuration content, Stream<Card> cards) {
    return Roster.of(content).distinct(cards.map(Card::name).toList(), holder -> true);
  }

  /** Returns the cards in force that a device's lock names; the record's if it has not reported. */
  private static Cards lock(LocksView locks, String key, String device, Cards recorded) {
    return reported(locks, key, device)
        .map(
            share ->
                new Cards(
                    share.need(),
                    recorded.all().stream()
                        .filter(card -> share.agents().contains(card.name()))
                        .collect(Collectors.toSet())))
        .orElse(recorded);
  }

  private static Optional<LocksView.Share> reported(LocksView locks, String key, String device) {
    return locks.shares().stream()
        .filter(
            share -> share.key().equals(key) && share.device().equals(device) && share.need() > 0)
        .findAny();
  }

  private static boolean isRevoked(Configuration content, Card card) {
    return content.record().agents().stream()
        .filter(agent -> agent.name().equals(card.name()))
        .anyMatch(
            agent ->
                agent.revoked()
                    || content.record().parties().stream()
                        .anyMatch(party -> party.revoked() && party.name().equals(agent.node())));
  }

  static List<KeyRecord> changed(Configuration before, Configuration after) {
    return after.keyRecords().stream()
        .filter(
            key ->
                before.policy().custody().isLocked(key.name())
                    && before.key(key.name()).isPresent())
        .filter(
            key ->
                !cards(before, key.name())
                    .entrySet()
                    .containsAll(cards(after, key.name()).entrySet()))
        .toList();
  }

  private static Map<String, Cards> cards(Configuration content, String key) {
    Map<String, Cards> byDevice = new HashMap<>();
    for (Custody.Holder holder : ReshareOrder.holders(content, content.key(key).orElseThrow())) {
      Set<Card> cards =
          holder.approvers().stream()
              .map(name -> new Card(name, enrolment(content.policy(), name)))
              .filter(card -> !card.enrolment().isEmpty())
              .collect(Collectors.toSet());
      byDevice.put(holder.device(), new Cards(holder.quorum(), cards));
    }
    return byDevice;
  }

  private static String enrolment(AccessPolicy policy, String name) {
    return policy
        .person(name)
        .map(AccessPolicy.Person::enrolment)
        .or(() -> policy.machine(name).map(AccessPolicy.Machine::enrolment))
        .orElse("");
  }
}
