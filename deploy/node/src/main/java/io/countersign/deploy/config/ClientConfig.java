package io.countersign.deploy.config;

import io.countersign.deploy.config.internal.KeyFiles;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.file.Path;
import java.util.List;

/**
 * The contents of a {@code client.conf}: the requester's identity and the coordinators' API
 * addresses. Read by {@link NodeConfigReader#readClient}.
 *
 * @param coordinators in the order in which they are tried
 * @param folder the file's directory, where unfinished requests are also kept
 */
public record ClientConfig(
    String ring,
    String requester,
    Path recordFile,
    Octets recordPin,
    List<Coordinator> coordinators,
    Path identity,
    KeyFiles.Tls tls,
    Path folder) {
  public ClientConfig {
    coordinators = List.copyOf(coordinators);
  }

  /**
   * A coordinator.
   *
   * @param name the party that must answer at this address
   * @param api the address of its {@code /v1} API
   */
  public record Coordinator(String name, Endpoint api) {}

  /** Returns a copy that uses only this coordinator. */
  public ClientConfig only(Coordinator one) {
    return new ClientConfig(
        ring, requester, recordFile, recordPin, List.of(one), identity, tls, folder);
  }

  /** Returns the paths of the requester's keys and configuration record. */
  public NodeKeys.Sources sources() {
    return new NodeKeys.Sources(ring, requester, recordFile, recordPin, identity, null, tls);
  }
}
