package io.countersign.deploy.membership.internal;

import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.internal.CommonConfig;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.net.Network;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Applies the moves in a ring's records to the addresses in a {@code node.conf}, so that nobody has
 * to edit it. An address that the records never listed is the operator's choice, and stays.
 */
public final class Moves {
  private Moves() {}

  /**
   * Returns a node's configuration with its own addresses and message server as of the current
   * record.
   */
  public static NodeConfig applied(NodeConfig config, Ring ring) {
    CommonConfig moved = OwnHost.moved(config.common(), ring);
    UnaryOperator<Endpoint> host = OwnHost.following(config.listen(), moved.listen());
    return at(config, moved, host);
  }

  /** Returns the configuration with which a node runs, and announces its host to this process. */
  public static NodeConfig settle(Path conf, NodeConfig stored, Ring ring) {
    NodeConfig config = bound(new OwnHost(new Network()), conf, applied(stored, ring));
    OwnHost.announce(config.common(), ring);
    return config;
  }

  /** Returns the configuration with the addresses to bind: see {@link OwnHost#binding}. */
  public static NodeConfig bound(OwnHost host, Path conf, NodeConfig config) {
    UnaryOperator<Endpoint> own = host.binding(conf, config.listen());
    CommonConfig common = config.common().withBind(own);
    return config.part() instanceof NodeConfig.CoordinatorPart coordinator
        ? new NodeConfig(
            common, coordinator, config.apiBind().map(host.binding(conf, coordinator.api())))
        : at(config, common, own);
  }

  private static NodeConfig at(
      NodeConfig config, CommonConfig common, UnaryOperator<Endpoint> host) {
    return config.part() instanceof NodeConfig.DevicePart
        ? NodeConfig.of(config.device().withCommon(common, host))
        : new NodeConfig(common, part(config.part(), host), config.apiBind().map(host));
  }

  private static NodeConfig.Part part(NodeConfig.Part part, UnaryOperator<Endpoint> host) {
    if (part instanceof NodeConfig.CoordinatorPart coordinator) {
      return new NodeConfig.CoordinatorPart(
          host.apply(coordinator.api()),
          coordinator.journal(),
          coordinator.voteDeadline(),
          coordinator.database(),
          coordinator.scheduling(),
          coordinator.tokens(),
          coordinator.proxies(),
          coordinator.peers());
    }
    if (part instanceof NodeConfig.AgentsPart agents) {
      return new NodeConfig.AgentsPart(
          agents.cards(),
          agents.people(),
          agents
              .heldKeys()
              .map(held -> new NodeConfig.HeldKeys(host.apply(held.listen()), held.folder())),
          agents
              .console()
              .map(web ->
                  new NodeConfig.Console(
                      web.url(), host.apply(web.listen()), web.folder(), web.api(), web.tls())));
    }
    if (part instanceof NodeConfig.ServicePart service) {
      return new NodeConfig.ServicePart(
          service.folder(),
          service.api(),
          service.url(),
          service.tls(),
          service.database(),
          service.guard().map(host),
          service.blocks());
    }
    return part;
  }

  /**
   * Returns the current address of a node's other port, such as a guard's or the API. If it is on a
   * host that the node has left, it is on the node's present host now.
   */
  public static Endpoint port(Ring ring, String node, Endpoint configured) {
    List<Ring.Party> history = ring.history(node);
    if (history.size() < 2) {
      return configured;
    }
    List<String> hosts =
        history.stream().map(party -> Endpoint.parse(party.address()).host()).toList();
    return hosts.contains(configured.host())
        ? new Endpoint(hosts.get(hosts.size() - 1), configured.port())
        : configured;
  }
}
