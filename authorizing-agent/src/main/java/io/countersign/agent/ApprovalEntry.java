package io.countersign.agent;

import io.countersign.protocol.evidence.Approval;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The audit log entry of kind {@code approval}, with its place in an hourly count, if any. */
record ApprovalEntry(
    Octets request, String agent, CachedApproval cached, Optional<HourlyCount.Use> use) {
  private static final String KIND = "approval";

  static LogEntry of(Approval approval, String jws, HourlyCount.@Nullable Use use) {
    Map<String, Object> fields =
        new HashMap<>(
            Map.of(
                "agent", approval.agent(),
                "device", approval.device(),
                "key", approval.key(),
                "digest", approval.digest(),
                "expires", approval.expires(),
                "approval", jws));
    if (use != null) {
      fields.put(
          "rules",
          use.documents().entrySet().stream()
              .map(one -> one.getKey() + ":" + one.getValue())
              .sorted()
              .toList());
      fields.put("counted", use.issued());
    }
    return LogEntry.of(KIND, approval.request(), fields);
  }

  /** Reads the list of {@code SCOPE:COUNT}. */
  private static Map<String, Integer> documents(LogRecord entry) {
    Map<String, Integer> documents = new HashMap<>();
    for (String text : entry.texts("rules")) {
      int colon = text.indexOf(':');
      documents.put(
          text.substring(0, Math.max(colon, 0)), Integer.valueOf(text.substring(colon + 1)));
    }
    return documents;
  }

  /** Parses a log entry; returns empty if it is of another kind. */
  static Optional<ApprovalEntry> read(LogRecord entry) {
    if (!entry.kind().equals(KIND)) {
      return Optional.empty();
    }
    return entry
        .request()
        .map(request ->
            new ApprovalEntry(
                Octets.ofHex(request),
                entry.text("agent"),
                new CachedApproval(entry.text("approval"), entry.number("expires")),
                entry.has("rules")
                    ? Optional.of(new HourlyCount.Use(documents(entry), entry.number("counted")))
                    : Optional.empty()));
  }
}
