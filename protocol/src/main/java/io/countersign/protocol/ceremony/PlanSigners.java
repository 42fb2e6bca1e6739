package io.countersign.protocol.ceremony;

import io.countersign.protocol.evidence.internal.access.SmallestSets;
import io.countersign.protocol.evidence.internal.access.SoleHolders;
import java.util.ArrayList;
import java.util.List;

/** Finds the smallest sets of people and of nodes that could sign alone with a planned key. */
public final class PlanSigners {
  private PlanSigners() {}

  public static SmallestSets of(Plan plan, PlanKey key) {
    return SmallestSets.of(
        key.threshold(),
        key.quorums(),
        plan.agents().stream()
            .filter(agent -> agent.keys().contains(key.name()))
            .map(agent -> new SoleHolders.Approver(agent.name(), agent.device(), agent.node()))
            .toList());
  }

  /** Returns one sentence for each key with which one person or one node could sign. */
  public static List<String> alone(Plan plan) {
    List<String> sentences = new ArrayList<>();
    for (PlanKey key : plan.keys()) {
      SmallestSets sets = of(plan, key);
      if (sets.isOne()) {
        sentences.add(
            "key %s: one alone could sign (%s): spread its approvers over more people and nodes"
                .formatted(key.name(), sets.text()));
      }
    }
    return sentences;
  }
}
