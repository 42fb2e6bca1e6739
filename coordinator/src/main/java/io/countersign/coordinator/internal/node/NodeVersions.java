package io.countersign.coordinator.internal.node;

import io.countersign.protocol.evidence.internal.form.Versions;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * The configuration record format that each node announced in its latest status report. A report of
 * an older version than this build's expires, because a silent node may have been upgraded or
 * removed. Not thread-safe.
 */
final class NodeVersions {
  static final Duration OLDER_EXPIRES = Duration.ofSeconds(30);

  private record Report(int version, Duration at) {}

  private final Map<String, Report> reports = new HashMap<>();

  /**
   * Stores a node's announcement.
   *
   * @param now monotonic time
   */
  void announced(String node, int version, Duration now) {
    reports.put(node, new Report(version, now));
  }

  /**
   * Returns true if the node can read this format. It would treat an unreadable record as an
   * attack.
   */
  boolean reads(String node, int version) {
    Report report = reports.get(node);
    return version <= (report == null ? 1 : report.version());
  }

  /**
   * Returns the versions by node, omitting nodes whose version is unknown.
   *
   * @param now monotonic time
   */
  Map<String, Integer> known(Duration now) {
    Map<String, Integer> known = new HashMap<>();
    reports.forEach((node, report) -> {
      if (report.version() >= Versions.RECORDS
          || now.minus(report.at()).compareTo(OLDER_EXPIRES) < 0) {
        known.put(node, report.version());
      }
    });
    return known;
  }
}
