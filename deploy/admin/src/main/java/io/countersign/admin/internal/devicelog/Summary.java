package io.countersign.admin.internal.devicelog;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The result of comparing the devices' logs with the coordinator's history.
 *
 * @param discrepancies includes the missing requests
 * @param reasons why the answer is not complete
 * @param logs one line for each device
 */
public record Summary(
    Scope scope,
    long requests,
    long missing,
    long discrepancies,
    boolean complete,
    List<String> reasons,
    List<String> logs) {
  static Summary of(
      Scope scope,
      Map<LoggedRequest.Result, Long> counts,
      List<String> reasons,
      List<String> logs) {
    long missing = counts.getOrDefault(LoggedRequest.Result.MISSING, 0L);
    long others =
        counts.getOrDefault(LoggedRequest.Result.DIFFERS, 0L)
            + counts.getOrDefault(LoggedRequest.Result.UNREPORTED, 0L)
            + (reasons.isEmpty() ? counts.getOrDefault(LoggedRequest.Result.UNLOGGED, 0L) : 0);
    return new Summary(
        scope,
        counts.values().stream().mapToLong(Long::longValue).sum(),
        missing,
        missing + others,
        reasons.isEmpty(),
        reasons,
        logs);
  }

  public List<String> lines() {
    List<String> lines = new ArrayList<>(logs);
    lines.add(
        "keys: "
            + String.join(", ", scope.keys())
            + (scope.requester().isEmpty() ? "" : "; only the requests of " + scope.requester()));
    lines.add(
        "%s %s; %s missing from the coordinator's history, %s other %s"
            .formatted(
                requests,
                requests == 1 ? "request" : "requests",
                missing,
                discrepancies - missing,
                discrepancies - missing == 1 ? "discrepancy" : "discrepancies"));
    if (complete) {
      lines.add("complete: enough logs were read to show every signature");
    }
    reasons.forEach(reason -> lines.add("INCOMPLETE: " + reason));
    return lines;
  }
}
