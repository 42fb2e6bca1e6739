package io.countersign.deploy.config.internal;

import io.countersign.deploy.config.Endpoint;
import java.util.Optional;

/**
 * The reader of {@code bind} in a {@code node.conf}: the local addresses of a node that others
 * reach through NAT, a port mapping or a load balancer.
 */
public final class BindReader {
  private final Optional<HoconFields> bind;
  private final Optional<String> host;
  private final ProblemList problems;

  public BindReader(HoconFields node, ProblemList problems) {
    this.bind = node.has("bind") ? Optional.of(node.object("bind")) : Optional.empty();
    this.host = bind.filter(fields -> fields.has("host")).map(fields -> fields.text("host"));
    this.problems = problems;
  }

  /**
   * Returns a socket's local address: its own setting, else the common host, else the announced
   * address.
   */
  public Endpoint of(String socket, Endpoint announced) {
    String localHost = host.orElse(announced.host());
    int localPort = announced.port();
    if (bind.isPresent() && bind.get().has(socket)) {
      HoconFields own = bind.get().object(socket);
      localHost = own.text("host", localHost);
      localPort = own.has("port") ? own.number("port") : localPort;
      own.close();
    }
    try {
      return new Endpoint(localHost, localPort);
    } catch (IllegalArgumentException e) {
      problems.add("bind." + socket + ": " + e.getMessage());
      return announced;
    }
  }

  /** Reports settings for sockets that this node does not have. */
  public void close() {
    bind.ifPresent(HoconFields::close);
  }
}
