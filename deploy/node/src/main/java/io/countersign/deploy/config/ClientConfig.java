package io.countersign.deploy.config;

import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.file.Path;
import java.util.List;

/**
 * What one {@code client.conf} says: who asks, and where {@code /v1} is. Read by {@link
 * NodeConfigReader#readClient}.
 *
 * @param coordinators who may answer, in the order in which they are asked
 * @param folder where the file lies; unfinished requests are kept beside it
 */
public record ClientConfig(
    String ring,
    String requester,
    Path recordFile,
    Octets recordPin,
    List<Coordinator> coordinators,
    Path identity,
    NodeConfig.TlsFiles tls,
    Path folder) {
  public ClientConfig {
    coordinators = List.copyOf(coordinators);
  }

  /**
   * A coordinator.
   *
   * @param name of the party that must answer there
   * @param api where it serves {@code /v1}
   */
  public record Coordinator(String name, Endpoint api) {}

  /** The same that asks one of them alone. */
  public ClientConfig only(Coordinator one) {
    return new ClientConfig(
        ring, requester, recordFile, recordPin, List.of(one), identity, tls, folder);
  }

  /** Where its keys lie. */
  public NodeKeys.Sources sources() {
    return new NodeKeys.Sources(ring, requester, recordFile, recordPin, identity, null, tls);
  }
}
