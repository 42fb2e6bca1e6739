package io.countersign.coordinator.internal.node;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.form.Versions;
import io.countersign.protocol.wire.DeviceProtocol.RouteHop;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The configuration record format that each node announced in its latest status report. A report of
 * an older version than this build's expires, because a silent node may have been upgraded or
 * removed. Not thread-safe.
 */
final class NodeVersions {
  static final Duration OLDER_EXPIRES = Duration.ofSeconds(30);

  /** The format version from which nodes read {@link RouteHop}. */
  private static final int PASSES_HOPS = 4;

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

  /** Returns a route without the devices that cannot follow it; empty if nothing is left. */
  Optional<RouteHop> usable(String device, RouteHop route) {
    String previous = passesHops(route.previous()) ? route.previous() : "";
    String next = passesHops(route.next()) ? route.next() : "";
    return passesHops(device) && !(previous.isEmpty() && next.isEmpty())
        ? Optional.of(new RouteHop(route.request(), route.attempt(), previous, next))
        : Optional.empty();
  }

  private boolean passesHops(String device) {
    return reads(device, PASSES_HOPS) && reads(device + Ring.MESSAGE_SERVER_SUFFIX, PASSES_HOPS);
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
