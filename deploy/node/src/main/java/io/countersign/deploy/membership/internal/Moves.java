package io.countersign.deploy.membership.internal;

import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.protocol.evidence.Ring;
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
    List<Ring.Party> history = ring.history(config.node());
    boolean split = ring.messageServerOf(config.node()).isPresent();
    if (history.size() < 2 && split == config.isBehindMessageServer()) {
      return config;
    }
    Endpoint was = config.listen();
    Endpoint is = Endpoint.parse(history.get(history.size() - 1).address());
    UnaryOperator<Endpoint> host =
        at -> at.host().equals(was.host()) ? new Endpoint(is.host(), at.port()) : at;
    Endpoint bind = host.apply(config.bind().listen());
    return new NodeConfig(
        config.ring(),
        config.node(),
        config.recordFile(),
        config.recordPin(),
        is,
        config.identity(),
        config.agreement(),
        config.tls(),
        config.log(),
        part(config.part(), host, split),
        new NodeConfig.Bind(
            bind.port() == was.port() ? new Endpoint(bind.host(), is.port()) : bind,
            config.bind().api().map(host)),
        config.retention());
  }

  static NodeConfig.Part part(NodeConfig.Part part, UnaryOperator<Endpoint> host, boolean split) {
    if (part instanceof NodeConfig.DevicePart device) {
      return new NodeConfig.DevicePart(
          device.shares(),
          device.passphrase(),
          device.engine(),
          split,
          device.lockOut(),
          device
              .guard()
              .map(
                  guard ->
                      new NodeConfig.GuardPart(
                          host.apply(guard.listen()),
                          guard.folder(),
                          guard.threats(),
                          guard.webhook())));
    }
    if (part instanceof NodeConfig.CoordinatorPart coordinator) {
      return new NodeConfig.CoordinatorPart(
          host.apply(coordinator.api()),
          coordinator.journal(),
          coordinator.voteDeadline(),
          coordinator.database(),
          coordinator.scheduling(),
          coordinator.tokens());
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
              .map(
                  web ->
                      new NodeConfig.Console(
                          web.url(),
                          host.apply(web.listen()),
                          web.folder(),
                          web.api(),
                          web.tls())));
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
