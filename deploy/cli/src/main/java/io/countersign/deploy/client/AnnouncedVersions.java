package io.countersign.deploy.client;

import io.countersign.client.ClientException;
import io.countersign.client.internal.CoordinatorConnection;
import io.countersign.protocol.evidence.Json;
import java.net.http.HttpRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Collects, from all coordinators, the newest configuration record format that each node reads. */
final class AnnouncedVersions {
  private static final int NOT_FOUND = 404;

  private record Formats(int coordinator, Map<String, Integer> nodes) {}

  private AnnouncedVersions() {}

  /** Returns the versions by node name. A node that no coordinator has heard from is left out. */
  static Map<String, Integer> of(List<CoordinatorConnection> coordinators)
      throws InterruptedException {
    Map<String, Integer> versions = new HashMap<>();
    for (CoordinatorConnection line : coordinators) {
      try {
        byte[] body =
            line.send("/v1/formats", CoordinatorConnection.ANSWER, HttpRequest.Builder::GET);
        Formats formats = Json.readIgnoringUnknown("api", body, Formats.class);
        formats.nodes().forEach((node, version) -> versions.merge(node, version, Math::min));
        versions.put(line.coordinator(), formats.coordinator());
      } catch (ClientException e) {
        // The first release has no such route, whether it serves or stands by.
        if (e.status() == NOT_FOUND || e.code().equals("standby")) {
          versions.put(line.coordinator(), 1);
        } else if (!e.transientFailure()) {
          throw e;
        }
      }
    }
    return versions;
  }
}
