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
      fields.put("rule", use.rule());
      fields.put("counted", use.issued());
    }
    return LogEntry.of(KIND, approval.request(), fields);
  }

  /** Parses a log entry; returns empty if it is of another kind. */
  static Optional<ApprovalEntry> read(LogRecord entry) {
    if (!entry.kind().equals(KIND)) {
      return Optional.empty();
    }
    return entry
        .request()
        .map(
            request ->
                new ApprovalEntry(
                    Octets.ofHex(request),
                    entry.text("agent"),
                    new CachedApproval(entry.text("approval"), entry.number("expires")),
                    entry.has("rule")
                        ? Optional.of(
                            new HourlyCount.Use(entry.text("rule"), entry.number("counted")))
                        : Optional.empty()));
  }
}
