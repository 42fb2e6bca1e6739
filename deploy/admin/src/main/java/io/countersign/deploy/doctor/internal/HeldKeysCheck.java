package io.countersign.deploy.doctor.internal;

import io.countersign.agent.internal.held.HeldAnswer;
import io.countersign.deploy.client.internal.HeldAt;
import io.countersign.deploy.client.internal.HeldState;
import io.countersign.deploy.doctor.Diagnosis;
import io.countersign.deploy.doctor.Diagnosis.Verdict;
import io.countersign.protocol.evidence.Delegations;
import io.countersign.protocol.evidence.Ring;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Asks the nodes for the state of each person's held key. */
final class HeldKeysCheck {
  private HeldKeysCheck() {}

  static List<Diagnosis> of(Ring ring) {
    Delegations record = ring.policy().delegations();
    List<Diagnosis> parts = new ArrayList<>();
    Map<HeldAt, HeldState> down = new HashMap<>();
    for (Map.Entry<String, String> card : serials(ring, record).entrySet()) {
      String name = card.getKey();
      for (HeldAt at : HeldState.nodesOf(ring, name)) {
        HeldState copy = down.containsKey(at) ? down.get(at) : HeldState.of(at, card.getValue());
        Verdict verdict = copy.is(HeldAnswer.OK) ? Verdict.GOOD : Verdict.NOTE;
        if (copy.is(HeldState.UNREACHABLE)) {
          down.put(at, copy);
        }
        parts.add(Diagnoses.of("held key of " + name, verdict, copy.text(name)));
      }
    }
    return parts;
  }

  private static Map<String, String> serials(Ring ring, Delegations record) {
    Map<String, String> serials = new TreeMap<>();
    record.held().stream()
        .filter(held -> record.role(held.name()).isEmpty())
        .flatMap(held -> ring.agent(held.name()).stream())
        .filter(agent -> !ring.revokes(agent))
        .forEach(agent -> serials.put(agent.name(), agent.serial()));
    return serials;
  }
}
