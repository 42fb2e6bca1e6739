package io.countersign.coordinator.internal.node;

import io.countersign.protocol.evidence.internal.Versions;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * The record format version that each node announced in its latest status report. A report of an
 * older version than this build's expires, because a silent node may be upgraded or gone for good.
 * Thread: one.
 */
final class NodeVersions {
  static final Duration OLDER_EXPIRES = Duration.ofSeconds(30);

  private record Report(int version, Duration at) {}

  private final Map<String, Report> reports = new HashMap<>();

  /**
   * @param now monotonic time
   */
  void announced(String node, int version, Duration now) {
    reports.put(node, new Report(version, now));
  }

  /**
   * Tells whether a node may be sent a record: it would count one that it cannot read as an attack.
   */
  boolean reads(String node, int version) {
    Report report = reports.get(node);
    return version <= (report == null ? 1 : report.version());
  }

  /**
   * The versions by node; a node whose version is unknown is left out.
   *
   * @param now monotonic time
   */
  Map<String, Integer> known(Duration now) {
    Map<String, Integer> known = new HashMap<>();
    reports.forEach(
        (node, report) -> {
          if (report.version() >= Versions.RECORDS
              || now.minus(report.at()).compareTo(OLDER_EXPIRES) < 0) {
            known.put(node, report.version());
          }
        });
    return known;
  }
}
