package io.countersign.deploy.membership.internal;

import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.internal.Hocon;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.net.HostRoutes;
import io.countersign.protocol.internal.net.Network;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * Chooses the local addresses that a node binds. It does so at each start, so they also fit after a
 * move or a restore.
 */
public record OwnHost(Network network) {
  /** Java binds this for IPv6 too. */
  public static final String WILDCARD = "0.0.0.0";

  private static final Pattern MEANT_AS_IS = Pattern.compile("(?i)(.*\\.)?localhost|[0-9.]+|.*:.*");

  /** Returns the configuration with which a node runs, and tells {@link HostRoutes} its host. */
  public static NodeConfig settle(Path conf, NodeConfig stored, Ring ring) {
    NodeConfig config = new OwnHost(new Network()).applied(conf, Moves.applied(stored, ring));
    HostRoutes.SYSTEM.own(config.listen().host(), () -> neighbours(config, ring));
    return config;
  }

  /** Returns the TCP ports of the other nodes that are known by this node's host. */
  private static List<Integer> neighbours(NodeConfig config, Ring ring) {
    return ring.parties().stream()
        .filter(
            party -> !party.revoked() && (ring.isInCluster(party) || party.role() == Role.DEVICE))
        .map(party -> Endpoint.parse(party.address()))
        .filter(at -> at.host().equals(config.listen().host()))
        .map(Endpoint::port)
        .filter(port -> port != config.listen().port() && port != config.bind().listen().port())
        .toList();
  }

  /**
   * Returns a wildcard for a name of this machine that one socket cannot cover: it has several
   * addresses, or only a loopback address such as Debian's 127.0.1.1. Another machine's name stays,
   * so that a node that has moved away cannot start here.
   */
  public String bound(String host) {
    if (MEANT_AS_IS.matcher(host).matches()) {
      return host;
    }
    try {
      List<InetAddress> all = network.addresses(host);
      boolean several =
          all.stream().distinct().count() > 1 && all.stream().anyMatch(network::isLocal);
      return several || all.get(0).isLoopbackAddress() ? WILDCARD : host;
    } catch (UnknownHostException e) {
      return host;
    }
  }

  /**
   * Returns the configuration with the addresses to bind. It is unchanged if {@code node.conf} has
   * {@code bind}.
   */
  public NodeConfig applied(Path conf, NodeConfig config) {
    if (Hocon.parse(conf, reportedBefore -> {}).hasPath("bind")) {
      return config;
    }
    UnaryOperator<Endpoint> own = binding(config.listen());
    NodeConfig.Part part = config.part();
    Optional<Endpoint> api = config.bind().api();
    if (part instanceof NodeConfig.CoordinatorPart coordinator) {
      api = api.map(binding(coordinator.api()));
    } else {
      part = Moves.part(part, own, config.isBehindMessageServer());
    }
    return new NodeConfig(
        config.ring(),
        config.node(),
        config.recordFile(),
        config.recordPin(),
        config.listen(),
        config.identity(),
        config.agreement(),
        config.tls(),
        config.log(),
        part,
        new NodeConfig.Bind(own.apply(config.bind().listen()), api),
        config.retention());
  }

  private UnaryOperator<Endpoint> binding(Endpoint known) {
    return at -> at.host().equals(known.host()) ? new Endpoint(bound(at.host()), at.port()) : at;
  }
}
