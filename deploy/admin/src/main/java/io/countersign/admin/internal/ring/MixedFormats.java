package io.countersign.admin.internal.ring;

import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.internal.assessment.Finding;
import io.countersign.coordinator.internal.assessment.FindingCause;
import io.countersign.coordinator.internal.assessment.Step;
import io.countersign.coordinator.internal.history.HistoryEntry;
import io.countersign.coordinator.internal.history.HistoryQuery;
import io.countersign.deploy.client.ApiClient;
import io.countersign.deploy.client.ApiException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.limits.FileLimits;
import io.countersign.protocol.evidence.internal.limits.FormatGroup;
import io.countersign.protocol.evidence.internal.request.FirstCertification;
import io.countersign.protocol.evidence.internal.request.KeySignatures;
import io.countersign.protocol.evidence.internal.request.OwnRequests;
import io.countersign.protocol.internal.subject.NamedFile;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Advises separate keys, if a key has lately signed files in several groups of formats. */
final class MixedFormats {
  private static final int LATEST = 100;
  private static final List<String> NO_FILES =
      List.of(KeySignatures.NAME, FirstCertification.NAME, OwnRequests.CSR_NAME);

  private MixedFormats() {}

  /** Returns no advice if the coordinator keeps no history, or is still reading it. */
  static List<Finding> find(Ring ring, ApiClient api) throws InterruptedException {
    try {
      return of(
          ring,
          api.history(new HistoryQuery(Map.of("state", RequestView.SIGNED)), LATEST, "")
              .requests());
    } catch (ApiException unavailable) {
      return List.of();
    }
  }

  /** Returns one finding for all such keys, or none. */
  static List<Finding> of(Ring ring, List<HistoryEntry> signed) {
    Map<String, Set<String>> groups = new TreeMap<>();
    for (HistoryEntry entry : signed) {
      if (ring.key(entry.key()).filter(key -> !key.deleted()).isPresent()
          && !FileLimits.areIn(ring.policy().limits(entry.key()))) {
        group(entry)
            .ifPresent(
                group ->
                    groups.computeIfAbsent(entry.key(), key -> new TreeSet<>()).add(group.label()));
      }
    }
    groups.values().removeIf(labels -> labels.size() < 2);
    if (groups.isEmpty()) {
      return List.of();
    }
    List<String> clauses = new ArrayList<>();
    groups.forEach(
        (key, labels) ->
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
                        : ", after 'ring upgrade --record-version 6'"))));
  }

  private static Optional<FormatGroup> group(HistoryEntry entry) {
    NamedFile file = entry.shown().file();
    if (file == null || NO_FILES.stream().anyMatch(entry.name()::startsWith)) {
      return Optional.empty();
    }
    return file.format().isEmpty()
        ? FormatGroup.of(entry.purpose(), Map.of()).or(() -> Optional.of(FormatGroup.RAW))
        : FormatGroup.of(file.format(), file.parameters());
  }
}
