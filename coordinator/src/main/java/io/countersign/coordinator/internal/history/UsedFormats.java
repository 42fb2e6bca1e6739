package io.countersign.coordinator.internal.history;

import io.countersign.protocol.evidence.internal.limits.FormatGroup;
import io.countersign.protocol.evidence.internal.request.FirstCertification;
import io.countersign.protocol.evidence.internal.request.KeySignatures;
import io.countersign.protocol.evidence.internal.request.OwnRequests;
import io.countersign.protocol.internal.subject.NamedFile;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The answer of {@code GET /v1/requests/formats}. It names no request or requester, so every
 * requester may read it.
 *
 * @param keys by key, the groups of formats in which it has signed files
 */
public record UsedFormats(Map<String, SortedSet<String>> keys) {
  private static final List<String> NO_FILES =
      List.of(KeySignatures.NAME, FirstCertification.NAME, OwnRequests.CSR_NAME);

  /** Returns the groups of these signed requests. */
  public static UsedFormats of(List<HistoryEntry> signed) {
    Map<String, SortedSet<String>> keys = new TreeMap<>();
    for (HistoryEntry entry : signed) {
      group(entry)
          .ifPresent(group ->
              keys.computeIfAbsent(entry.key(), key -> new TreeSet<>()).add(group.label()));
    }
    return new UsedFormats(keys);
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
