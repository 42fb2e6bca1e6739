package io.countersign.service.internal.node;

import io.countersign.client.ClientException;
import io.countersign.client.internal.CoordinatorConnection;
import io.countersign.deploy.tls.CardTls;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import java.net.http.HttpRequest;
import java.time.Clock;
import java.util.List;
import java.util.Map;

/**
 * Asks the coordinators whether the ring has revoked this service or replaced its keys. They refuse
 * its certificate from then on, so it cannot fetch that record, and asks without one. Their word is
 * enough to seal, which grants nothing.
 */
final class RevocationWatch {
  private final Ring ring;
  private final String serial;
  private final Clock clock;
  private volatile List<CoordinatorConnection> coordinators = List.of();

  record Revoked(List<String> serials) {}

  /**
   * @param serial that of the service's identity key
   */
  RevocationWatch(Ring ring, String serial, Clock clock) {
    this.ring = ring;
    this.serial = serial;
    this.clock = clock;
  }

  /**
   * @param addresses the API address by coordinator name
   */
  void connectTo(Map<String, String> addresses) {
    coordinators =
        addresses.entrySet().stream()
            .map(one ->
                new CoordinatorConnection(
                    one.getKey(), one.getValue(), CardTls.pinnedBy(ring, one.getKey(), clock)))
            .toList();
  }

  /** Returns false also if no coordinator answers. */
  boolean isRevoked() throws InterruptedException {
    for (CoordinatorConnection coordinator : coordinators) {
      try {
        byte[] answer =
            coordinator.send(
                "/v1/revoked-services", CoordinatorConnection.ANSWER, HttpRequest.Builder::GET);
        return Json.readIgnoringUnknown("api", answer, Revoked.class).serials().contains(serial);
      } catch (ClientException unreachableOrStandby) {
        // The next one may serve.
      }
    }
    return false;
  }
}
