package io.countersign.admin.internal.changes.key;

import io.countersign.assessment.internal.facts.DefaultLock;
import io.countersign.protocol.ceremony.Outcome;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The facts of a new key from which its defaults follow. They are known before it is dealt. */
record KeyOutline(String name, Purposes purposes, int threshold, List<DefaultLock.Cards> devices) {

  /** Returns the keys of a ceremony that is yet to run. */
  static List<KeyOutline> of(Ring ring, Plan plan) {
    return plan.keys().stream()
        .map(key ->
            new KeyOutline(
                key.name(),
                key.purposes(),
                key.threshold(),
                cards(
                    ring,
                    key.quorums(),
                    plan.agents().stream()
                        .filter(agent -> agent.keys().contains(key.name()))
                        .map(Plan.Agent::name)
                        .toList())))
        .toList();
  }

  static KeyOutline of(Ring ring, Outcome.FurtherKey dealt) {
    KeyRecord key = dealt.record();
    return new KeyOutline(
        key.name(), key.purposes(), key.threshold(), cards(ring, key.quorums(), dealt.agents()));
  }

  /** Returns a key that the ring has. */
  static KeyOutline of(Ring ring, String name) {
    KeyRecord key = ring.key(name).orElseThrow().record();
    return new KeyOutline(
        name, key.purposes(), key.threshold(), DefaultLock.cards(ring.configuration(), key));
  }

  private static List<DefaultLock.Cards> cards(
      Ring ring, Map<String, Integer> quorums, Collection<String> approvers) {
    return new TreeMap<>(quorums)
        .entrySet().stream()
            .map(quorum ->
                new DefaultLock.Cards(
                    quorum.getKey(),
                    Math.toIntExact(
                        ring.agentsOf(quorum.getKey()).stream()
                            .filter(one -> approvers.contains(one.name()) && !ring.revokes(one))
                            .filter(one -> ring.policy().person(one.name()).isPresent())
                            .count()),
                    quorum.getValue()))
            .toList();
  }

  /** Returns true unless only machines approve. An admin key keeps its predecessor's settings. */
  boolean takesDefaults() {
    return !name.equals(RingRecord.SWA) && devices.stream().anyMatch(at -> at.people() > 0);
  }

  /** Returns the losses that end the key, as sentences. */
  String losses(boolean locked) {
    int fatal = devices.size() - threshold + 1;
    String shares =
        "Key %s is lost for good if %d of its %d devices lose their shares and have no backup."
            .formatted(name, fatal, devices.size());
    if (!locked) {
      return shares;
    }
    // The fewest lost cards that close the locks of so many devices, if those share their people.
    int cards =
        devices.stream()
            .mapToInt(at -> Math.max(1, at.people() - at.quorum() + 1))
            .sorted()
            .skip(fatal - 1)
            .findFirst()
            .orElseThrow();
    return shares
        + " Approvers' cards lock its shares, so losing %s can end it too, and then no backup helps: replace a lost card at once."
            .formatted(cards == 1 ? "a single card" : cards + " cards");
  }
}
