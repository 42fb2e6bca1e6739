package io.countersign.deploy.config;

import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.PlanKey;
import io.countersign.protocol.evidence.Name;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Who may approve for which key, as a ring's file says it (M19, M30): of every key or, where all
 * have one owner, of none. So nobody gets a right because a line was forgotten.
 */
final class AgentRights {
  private final Map<String, List<String>> named = new LinkedHashMap<>();

  /**
   * @param names of people, or of agents' nodes for all whose cards are there
   */
  void name(String key, List<String> names) {
    named.put(key, names);
  }

  boolean isNamed() {
    return !named.isEmpty();
  }

  /** The agents with their keys. */
  List<Plan.Agent> of(List<Plan.Agent> agents, List<PlanKey> keys, Problems problems) {
    if (named.isEmpty()) {
      return Plan.ofOneOwner(agents, keys);
    }
    for (PlanKey key : keys) {
      if (!named.containsKey(key.name())) {
        problems.add(
            "key %s: agents is missing: say who may approve for it, as other keys do"
                .formatted(Name.printable(key.name())));
      }
    }
    named.forEach(
        (key, names) ->
            names.stream()
                .filter(name -> agents.stream().noneMatch(agent -> isMeant(agent, name)))
                .forEach(
                    name ->
                        problems.add(
                            "key %s: agents: '%s' is no agent and no agents' node"
                                .formatted(Name.printable(key), Name.printable(name)))));
    return agents.stream()
        .map(agent -> agent.mayUse(keys.stream().filter(key -> isNamed(agent, key)).toList()))
        .toList();
  }

  /** A node is named for those of its people whose device has a share; a person for himself. */
  private boolean isNamed(Plan.Agent agent, PlanKey key) {
    List<String> names = named.getOrDefault(key.name(), List.of());
    return names.contains(agent.name())
        || (names.contains(agent.node()) && key.devices().contains(agent.device()));
  }

  private static boolean isMeant(Plan.Agent agent, String name) {
    return agent.name().equals(name) || agent.node().equals(name);
  }
}
