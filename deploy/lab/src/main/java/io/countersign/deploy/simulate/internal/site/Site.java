package io.countersign.deploy.simulate.internal.site;

import io.countersign.deploy.simulate.internal.fixture.FixtureRing;
import io.countersign.deploy.simulate.internal.runtime.Trace;
import io.countersign.protocol.evidence.Role;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The machines and the network of one run, with the checkers that watch them. */
public final class Site implements AutoCloseable {
  public static final String COORDINATOR = "coordinator";

  private static final Duration LOOK = Duration.ofSeconds(1);

  public final World world;
  public final Network network;
  public final InvariantChecker checker;
  public final CoordinatorNode coordinator;
  public final List<DeviceNode> devices = new ArrayList<>();
  public final List<Node> nodes = new ArrayList<>();
  public final List<HeartbeatSourceNode> sources = new ArrayList<>();

  private final Eavesdropper eavesdropper;
  private final HeartbeatChecker silence;

  /**
   * @param people the checker for a ring of people; empty for a ring of machines. People need no
   *     approvers' node that hosts machines
   */
  public Site(World world, Optional<QuorumWatch> people) {
    this.world = world;
    Trace trace = world.trace();
    FixtureRing known = world.known();
    eavesdropper = new Eavesdropper(trace, known);
    silence = new HeartbeatChecker(trace, world.timeline(), known);
    checker =
        new InvariantChecker(
            new ActionChecker(trace, known.ring(), COORDINATOR, people.isEmpty()),
            new BatchChecker(trace),
            new NonceChecker(trace),
            silence,
            new RollbackChecker(trace, COORDINATOR),
            people);
    network = new Network(world.timeline(), trace, world.random("network"), eavesdropper, checker);
    for (String name : known.names(Role.DEVICE)) {
      devices.add(new DeviceNode(world, network, name, checker));
    }
    nodes.addAll(devices);
    known.names(Role.AGENTS).stream()
        .filter(name -> people.isEmpty() || known.ring().agentsAt(name).isEmpty())
        .forEach(name -> nodes.add(new AgentsNode(world, network, name, checker)));
    coordinator = new CoordinatorNode(world, network, COORDINATOR, checker);
    nodes.add(coordinator);
    nodes.forEach(network::add);
    for (String name : known.names(Role.HEARTBEAT)) {
      sources.add(new HeartbeatSourceNode(world, network, name, known.names(Role.DEVICE)));
    }
  }

  /** Installs and starts all nodes. */
  public void start() {
    nodes.forEach(Node::install);
    nodes.forEach(Node::start);
    sources.forEach(HeartbeatSourceNode::start);
    look();
  }

  private void look() {
    devices.forEach(silence::look);
    world.timeline().after(LOOK, this::look);
  }

  /** Stops all nodes, which wipes their off-heap memory. */
  @Override
  public void close() {
    Duration now = world.timeline().now();
    nodes.forEach(node -> node.kill(false));
    sources.forEach(HeartbeatSourceNode::stop);
    while (world.timeline().step(now)) {
      // Let the processes stop.
    }
    eavesdropper.close();
  }
}
