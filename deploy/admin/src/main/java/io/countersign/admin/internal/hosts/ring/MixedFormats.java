package io.countersign.admin.internal.hosts.ring;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.Step;
import io.countersign.coordinator.internal.history.UsedFormats;
import io.countersign.deploy.client.ApiClient;
import io.countersign.deploy.client.ApiException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.limits.FileLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Advises separate keys in {@code status}, if a key has lately signed files in unrelated formats.
 * With such a key, a request in one format could obtain a signature that is valid in another.
 */
final class MixedFormats {

  private MixedFormats() {}

  /** Returns no use if the coordinator is still reading its history. */
  static UsedFormats used(ApiClient api) throws InterruptedException {
    try {
      return api.usedFormats();
    } catch (ApiException unavailable) {
      return new UsedFormats(Map.of());
    }
  }

  /** Returns one finding for all such keys, or none. */
  static List<Finding> of(Ring ring, UsedFormats used) {
    Map<String, Set<String>> groups = new TreeMap<>(used.keys());
    groups
        .keySet()
        .removeIf(name ->
            ring.key(name).filter(key -> !key.deleted()).isEmpty()
                || FileLimits.areIn(ring.policy().limits(name)));
    groups.values().removeIf(labels -> labels.size() < 2);
    if (groups.isEmpty()) {
      return List.of();
    }
    List<String> clauses = new ArrayList<>();
    groups.forEach((key, labels) ->
        clauses.add("key " + key + " has signed as " + String.join(" and ", labels)));
    return List.of(
        Finding.of(
            FindingCause.FORMATS_MIXED,
            "ring " + ring.name(),
            Finding.State.ADVICE,
            String.join(", ", clauses)
                + ", so a request in one format could obtain a signature in another",
            Step.byHand(
                "give each group its own key, with --as of 'key add' or 'key limits'"
                    + (Feature.KEY_FORMATS.in(ring.formatVersion())
                        ? ""
                        : ", after 'ring upgrade'"))));
  }
}
