package io.countersign.deploy.config;

import io.countersign.deploy.config.internal.ProblemList;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.PlanKey;
import io.countersign.protocol.evidence.Name;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The {@code agents} lists of a ring file, which say who may approve for each key. Either every key
 * has a list, or none has and all keys share one owner, so a forgotten line never grants a right.
 */
final class AgentRights {
  private final Map<String, List<String>> named = new LinkedHashMap<>();

  /**
   * @param names agents, or approvers' nodes, which stand for all agents that they host
   */
  void name(String key, List<String> names) {
    named.put(key, names);
  }

  boolean isNamed() {
    return !named.isEmpty();
  }

  /** Returns the agents, each with the keys that they may approve for. */
  List<Plan.Agent> of(List<Plan.Agent> agents, List<PlanKey> keys, ProblemList problems) {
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
    named.forEach((key, names) ->
        names.stream()
            .filter(
                name -> name.isEmpty() || agents.stream().noneMatch(agent -> isMeant(agent, name)))
            .forEach(name ->
                problems.add(
                    "key %s: agents: '%s' is neither an agent nor an approvers' node"
                        .formatted(Name.printable(key), Name.printable(name)))));
    return agents.stream()
        .map(agent -> agent.mayUse(keys.stream().filter(key -> isNamed(agent, key)).toList()))
        .toList();
  }

  /**
   * Returns true if the key lists the agent, or their node. A node, and a person, stand only for
   * their entries at devices that hold a share.
   */
  private boolean isNamed(Plan.Agent agent, PlanKey key) {
    List<String> names = named.getOrDefault(key.name(), List.of());
    boolean holds = key.devices().contains(agent.device());
    return agent.node().isEmpty()
        ? names.contains(agent.name()) && holds
        : names.contains(agent.name()) || (names.contains(agent.node()) && holds);
  }

  private static boolean isMeant(Plan.Agent agent, String name) {
    return agent.name().equals(name) || agent.node().equals(name);
  }
}
