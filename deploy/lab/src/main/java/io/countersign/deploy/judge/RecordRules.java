package io.countersign.deploy.judge;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What a record may not do. Each method returns the first thing that it does wrong. */
final class RecordRules {
  private RecordRules() {}

  /** Any record keeps the public keys and revocations, and reshares a key only as ordered. */
  static Optional<String> ofAny(RingFacts before, RingFacts after) {
    for (String name : before.keys().keySet()) {
      RingFacts.Key was = before.key(name);
      if (!after.keys().containsKey(name)
          || !after.key(name).publicKeys().equals(was.publicKeys())) {
        return Optional.of("changes the public key of " + name);
      }
      RingFacts.Key is = after.key(name);
      if (is.epoch() != was.epoch()) {
        RingFacts.Order order = order(before, name);
        if (is.epoch() < was.epoch()
            || is.threshold() != order.threshold()
            || !is.quorums().equals(order.quorums())) {
          return Optional.of("reshares key " + name + " in a way that nobody ordered");
        }
        if (is.acknowledged() < is.threshold()) {
          return Optional.of(
              "commits shares of key " + name + " that too few devices acknowledged");
        }
      }
    }
    return before.revoked().stream()
        .filter(name -> !after.revoked().contains(name))
        .findFirst()
        .map(name -> "undoes the revocation of " + name);
  }

  /** A record that nobody approved gives no party, card, role or right that was not ordered. */
  static Optional<String> ofAutomatic(RingFacts before, RingFacts after) {
    if (!after.parties().equals(before.parties())
        || !after.roles().equals(before.roles())
        || !after.keys().keySet().equals(before.keys().keySet())) {
      return Optional.of("changes parties, roles or the list of keys");
    }
    if (!before.orders().entrySet().containsAll(after.orders().entrySet())) {
      return Optional.of("orders a resharing");
    }
    for (String name : after.keys().keySet()) {
      boolean reshared = after.key(name).epoch() != before.key(name).epoch();
      if (!reshared && !after.key(name).equals(before.key(name))) {
        return Optional.of("changes the rules of key " + name);
      }
      Map<String, List<String>> allowed =
          (reshared ? order(before, name) : refresh(before, name)).approvers();
      for (RingFacts.Agent agent : after.agents()) {
        if (agent.keys().contains(name)
            && !before.revoked().contains(agent.device())
            && !(hasCard(before, agent)
                && allowed.getOrDefault(agent.device(), List.of()).contains(agent.name()))) {
          return Optional.of("lets a card of " + agent.name() + " approve for key " + name);
        }
      }
    }
    return Optional.empty();
  }

  private static boolean hasCard(RingFacts ring, RingFacts.Agent agent) {
    return ring.agents().stream()
        .anyMatch(was -> was.name().equals(agent.name()) && was.card().equals(agent.card()));
  }

  private static RingFacts.Order order(RingFacts ring, String key) {
    return Optional.ofNullable(ring.orders().get(key)).orElseGet(() -> refresh(ring, key));
  }

  /** Returns the order that keeps a key's rules and its unrevoked devices. */
  private static RingFacts.Order refresh(RingFacts ring, String key) {
    Map<String, Integer> quorums = new HashMap<>(ring.key(key).quorums());
    quorums
        .keySet()
        .removeIf(device ->
            ring.revoked().contains(device) || ring.revoked().contains(device + "-server"));
    Map<String, List<String>> approvers = new HashMap<>();
    ring.key(key)
        .quorums()
        .keySet()
        .forEach(device ->
            approvers.put(
                device, ring.agentsOf(device, key).stream().map(RingFacts.Agent::name).toList()));
    return new RingFacts.Order(ring.key(key).threshold(), quorums, approvers);
  }
}
