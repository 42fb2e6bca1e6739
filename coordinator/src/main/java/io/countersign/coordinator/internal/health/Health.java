package io.countersign.coordinator.internal.health;

import io.countersign.protocol.wire.AgentProtocol;
import io.countersign.protocol.wire.AgentProtocol.AgentState;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.ServerProtocol;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Who answered probes, and what they said. Only parties that answered in this life of the
 * coordinator are in it. It decides whom to ask, and never who is to blame. Times are those of the
 * {@code MonotonicClock}. Immutable.
 */
public record Health(
    Map<String, Device> devices,
    Map<String, Node> nodes,
    Map<String, Server> servers,
    Map<String, Halted> halted) {
  public static final Health NOTHING = new Health(Map.of(), Map.of(), Map.of(), Map.of());

  public Health {
    devices = Map.copyOf(devices);
    nodes = Map.copyOf(nodes);
    servers = Map.copyOf(servers);
    halted = Map.copyOf(halted);
  }

  /**
   * A device or agents' node that does nothing and said lately why: its log cannot be written (I7).
   * It is not reachable for anything else.
   */
  public record Halted(Instant lastAnswer, String reason) {}

  /** The message server of a device, by the device's name; only those that answered lately. */
  record Server(Instant lastAnswer, ServerProtocol.ServerState state) {}

  /** Whom the device or its message server has locked out. */
  public List<DeviceProtocol.LockedOut> lockedOut(String device) {
    List<DeviceProtocol.LockedOut> all = new ArrayList<>();
    device(device).ifPresent(d -> all.addAll(d.state().lockedOut()));
    Server server = servers.get(device);
    if (server != null) {
      all.addAll(server.state().lockedOut());
    }
    return all;
  }

  /**
   * A device that answered at least once.
   *
   * @param reachable it answered lately
   * @param late it is reachable, and its latest answer is overdue
   * @param lastAnswer when it answered last
   * @param upSince since when it has been reachable without a break
   */
  public record Device(
      boolean reachable,
      boolean late,
      Instant lastAnswer,
      Instant upSince,
      DeviceProtocol.DeviceState state) {
    /** Computations running or queued there, as it says: never less than none. */
    public int load() {
      return Math.max(0, Math.min(state.inFlight(), Math.max(0, state.capacity())));
    }
  }

  /**
   * An agents' node that answered at least once.
   *
   * @param policies agent to policy, such as {@code auto}, as its state says
   */
  public record Node(
      boolean reachable,
      Instant lastAnswer,
      Instant upSince,
      AgentProtocol.AgentState state,
      Map<String, String> policies) {
    public Node {
      policies = Map.copyOf(policies);
    }

    public Node(
        boolean reachable, Instant lastAnswer, Instant upSince, AgentProtocol.AgentState state) {
      this(reachable, lastAnswer, upSince, state, policies(state));
    }

    /** The same state at another time. */
    public Node at(boolean nowReachable, Instant nowAnswered) {
      return new Node(nowReachable, nowAnswered, upSince, state, policies);
    }

    private static Map<String, String> policies(AgentProtocol.AgentState state) {
      Map<String, String> all = new HashMap<>();
      for (String agent : state.agents()) {
        String name = nameIn(agent);
        all.putIfAbsent(name, agent.substring(name.length()).strip());
      }
      return all;
    }
  }

  /** Why a device or agents' node does nothing, if it says so. */
  public Optional<String> whyHalted(String party) {
    return Optional.ofNullable(halted.get(party)).map(Halted::reason);
  }

  public Optional<Device> device(String name) {
    return Optional.ofNullable(devices.get(name));
  }

  public Optional<Node> node(String name) {
    return Optional.ofNullable(nodes.get(name));
  }

  /** Whether the device is there and could use its share of that name. */
  public boolean couldUse(String device, String shareName) {
    return device(device)
        .filter(d -> d.reachable() && d.state().keys().contains(shareName))
        .isPresent();
  }

  /** Whether the device was there and no longer answers. */
  public boolean lost(String device) {
    return device(device).filter(d -> !d.reachable()).isPresent();
  }

  /** Whether the agents' node was there and no longer answers. */
  public boolean nodeLost(String node) {
    return node(node).filter(n -> !n.reachable()).isPresent();
  }

  /** Whether the device said last that it obeys an earlier record of the ring than this. */
  public boolean isBehind(String device, long record) {
    return device(device).filter(d -> d.state().ring() < record).isPresent();
  }

  /** Whether the device answered a probe after that moment. */
  public boolean answeredAfter(String device, Instant moment) {
    return device(device).filter(d -> d.lastAnswer().isAfter(moment)).isPresent();
  }

  /** Whether an agent's card can be asked now, or he decides himself. */
  public boolean canAsk(String agent, String node) {
    Node there = nodes.get(node);
    return decidesManually(agent, node)
        || (there != null && there.reachable() && there.policies().containsKey(agent));
  }

  /** Whether his node said of the agent that he decides himself; it need not be there for that. */
  public boolean decidesManually(String agent, String node) {
    Node there = nodes.get(node);
    return there != null && there.policies().getOrDefault(agent, "").equals(AgentState.ASK);
  }

  /** Whether the node came back after that moment. */
  public boolean returnedAfter(String node, Instant moment) {
    return node(node).filter(n -> n.reachable() && n.upSince().isAfter(moment)).isPresent();
  }

  /** What a reachable node says of an agent, such as {@code auto}; empty when not known. */
  public String policyOf(String agent, String node) {
    Node there = nodes.get(node);
    return there != null && there.reachable() ? there.policies().getOrDefault(agent, "") : "";
  }

  /** The agent's name in {@code name policy}. */
  public static String nameIn(String agent) {
    int space = agent.indexOf(' ');
    return space < 0 ? agent : agent.substring(0, space);
  }
}
