package io.countersign.deploy.client;

import io.countersign.client.ClientException;
import io.countersign.client.internal.CoordinatorConnection;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import java.net.http.HttpRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Collects, from all coordinators, the newest configuration record format that each node reads, and
 * its build.
 */
final class AnnouncedVersions {
  private static final int NOT_FOUND = 404;

  private record Formats(int coordinator, Map<String, Integer> nodes) {}

  private record Builds(String software, Map<String, String> builds) {}

  private AnnouncedVersions() {}

  /** Returns the software hash of each coordinator that answers, and its start for other nodes. */
  static Map<String, String> builds(List<CoordinatorConnection> coordinators)
      throws InterruptedException {
    Map<String, String> all = new HashMap<>();
    for (CoordinatorConnection line : coordinators) {
      try {
        Builds reported = Json.readIgnoringUnknown("api", fetch(line), Builds.class);
        all.putAll(reported.builds());
        all.put(line.coordinator(), reported.software());
      } catch (ClientException | EvidenceException downOrOlder) {
        all.put(line.coordinator(), "");
      }
    }
    all.values().removeIf(hash -> !hash.matches("[0-9a-f]{8}|[0-9a-f]{64}"));
    return all;
  }

  private static byte[] fetch(CoordinatorConnection line) throws InterruptedException {
    return line.send("/v1/formats", CoordinatorConnection.ANSWER, HttpRequest.Builder::GET);
  }

  /** Returns the versions by node name. A node that no coordinator has heard from is left out. */
  static Map<String, Integer> of(List<CoordinatorConnection> coordinators)
      throws InterruptedException {
    Map<String, Integer> versions = new HashMap<>();
    for (CoordinatorConnection line : coordinators) {
      try {
        Formats formats = Json.readIgnoringUnknown("api", fetch(line), Formats.class);
        formats.nodes().forEach((node, version) -> versions.merge(node, version, Math::min));
        versions.put(line.coordinator(), formats.coordinator());
      } catch (ClientException e) {
        if (e.status() == NOT_FOUND) { // Release 0.1.0, which is then named as too old.

          versions.put(line.coordinator(), 1);
        } else if (!e.transientFailure()) {
          throw e;
        }
      }
    }
    return versions;
  }
}
