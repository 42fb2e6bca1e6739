package io.countersign.deploy.cli.internal.session;

import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.client.ApiClient;
import io.countersign.deploy.client.Requests;
import io.countersign.deploy.config.ClientConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Ring;
import java.time.Clock;

/**
 * A requester's open keys and connection to the coordinator. {@link #close()} erases the identity
 * key.
 */
public final class Session implements AutoCloseable {
  private final ClientConfig config;
  private final NodeKeys keys;
  private final ApiClient api;
  private final Clock clock;

  private Session(ClientConfig config, NodeKeys keys, Clock clock) {
    this.config = config;
    this.keys = keys;
    this.clock = clock;
    this.api = new ApiClient(config, keys, clock);
  }

  public static Session open(RingFolder folder) {
    Clock clock = Clock.systemUTC();
    ClientConfig config = NodeConfigReader.readClient(folder.clientConfig());
    return new Session(config, NodeKeys.open(config.sources(), clock), clock);
  }

  public ClientConfig config() {
    return config;
  }

  public ApiClient api() {
    return api;
  }

  public Ring ring() {
    return keys.ring();
  }

  public NodeKeys keys() {
    return keys;
  }

  /** Returns a new connection that uses the TLS keys of the current configuration record. */
  public ApiClient newConnection() {
    return new ApiClient(config, keys, clock);
  }

  public Requests requests() {
    return new Requests(
        config.folder().resolve("requests"),
        keys.ring(),
        config.requester(),
        keys.identity(),
        clock);
  }

  /**
   * Returns the ring's key with that name.
   *
   * @throws CommandFailure if there is none
   */
  public Ring.KeySet key(String name) {
    return ring()
        .key(name)
        .orElseThrow(
            () ->
                new CommandFailure(
                    ExitCode.LOCAL,
                    "ring "
                        + ring().name()
                        + " has no key '"
                        + name
                        + "'; it has "
                        + ring().keys().stream().map(Ring.KeySet::name).toList()));
  }

  @Override
  public void close() {
    keys.close();
  }
}
