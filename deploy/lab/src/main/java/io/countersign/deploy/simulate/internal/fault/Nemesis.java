package io.countersign.deploy.simulate.internal.fault;

import io.countersign.deploy.simulate.internal.runtime.Timeline;
import io.countersign.deploy.simulate.internal.site.CoordinatorNode;
import io.countersign.deploy.simulate.internal.site.DeviceNode;
import io.countersign.deploy.simulate.internal.site.HeartbeatSourceNode;
import io.countersign.deploy.simulate.internal.site.Network;
import io.countersign.deploy.simulate.internal.site.Node;
import io.countersign.deploy.simulate.internal.site.World;
import io.countersign.deploy.simulate.internal.storage.SimulatedDisk;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Injects faults chosen by the seed, and repairs each after a while. */
public final class Nemesis {
  private static final int WRONG_CLOCK_SECONDS = 8;

  /** Longer than a device may keep signing without heartbeats. */
  private static final Duration LEAST_STALL = Duration.ofSeconds(8);

  /** Long enough for the coordinator to notice that the node is down, even on a lossy network. */
  public static final Duration RESTORING = Duration.ofSeconds(14);

  private static final Duration POWERING_UP = Duration.ofSeconds(5);
  private static final Duration MOST_UPTIME = Duration.ofDays(400);

  private final World world;
  private final Network network;
  private final List<Node> nodes;
  private final List<HeartbeatSourceNode> sources;
  private final Random random;

  /** The backups that have not been restored yet, by node. */
  private final Map<String, SimulatedDisk.Backup> backups = new HashMap<>();

  private enum Fault {
    KILL,
    POWER,
    KILL_AT_DISK,
    CUT_ONE_WAY,
    ISOLATE,
    STORM,
    CLOCK,
    FULL_DISK,
    PULSES,
    DEAF,
    STALL,
    MOVE,
    RESTORE
  }

  public Nemesis(
      World world, Network network, List<Node> nodes, List<HeartbeatSourceNode> sources) {
    this.world = world;
    this.network = network;
    this.nodes = nodes;
    this.sources = sources;
    this.random = world.random("nemesis");
  }

  /** Schedules the given number of faults at random times in an interval. */
  public void plan(int faults, Duration from, Duration to) {
    world.timeline().after(from, this::backUp);
    plan(List.of(Fault.values()), faults, from, to);
  }

  private void plan(List<Fault> kinds, int faults, Duration from, Duration to) {
    for (int i = 0; i < faults; i++) {
      world.timeline().after(from.plus(part(to.minus(from))), () -> strike(any(kinds)));
    }
  }

  /** Schedules faults of processes, links, clocks and disks, none of which costs a device. */
  public void planTransient(int faults, Duration within) {
    plan(List.copyOf(EnumSet.range(Fault.KILL, Fault.FULL_DISK)), faults, Duration.ZERO, within);
  }

  /**
   * Backs up every node except the coordinator, whose journal is the only copy of its accepted
   * requests.
   */
  private void backUp() {
    nodes.stream()
        .filter(node -> !(node instanceof CoordinatorNode))
        .forEach(node -> backups.put(node.name(), node.disk().backUp()));
  }

  private Duration part(Duration most) {
    return Duration.ofNanos((long) (random.nextDouble() * most.toNanos()));
  }

  private <T> T any(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  private DeviceNode anyDevice() {
    return (DeviceNode) any(nodes.stream().filter(DeviceNode.class::isInstance).toList());
  }

  private void strike(Fault fault) {
    Node node = any(nodes);
    Duration lasts = Duration.ofMillis(50).plus(part(Duration.ofSeconds(7)));
    switch (fault) {
      case KILL, POWER -> {
        node.kill(fault == Fault.POWER);
        then(lasts, node::start);
      }
      case KILL_AT_DISK -> node.killAtDisk(1 + random.nextInt(8), random.nextBoolean(), lasts);
      case CUT_ONE_WAY -> cut(node.name(), any(nodes).name(), lasts);
      case ISOLATE -> {
        for (Node other : nodes) {
          cut(node.name(), other.name(), lasts);
          cut(other.name(), node.name(), lasts);
        }
      }
      case STORM -> {
        say("storm");
        network.degrade(
            random.nextDouble() / 3, random.nextDouble() / 3, part(Duration.ofSeconds(3)));
        then(lasts, network::calm);
      }
      case CLOCK -> {
        int seconds = random.nextInt(2 * WRONG_CLOCK_SECONDS) - WRONG_CLOCK_SECONDS;
        say("clock of " + node.name() + " wrong by " + seconds + " s");
        node.clock().set(Duration.ofSeconds(seconds));
      }
      case FULL_DISK -> {
        say("disk of " + node.name() + " full");
        node.disk().fill(true);
        then(lasts, () -> node.disk().fill(false));
      }
      case PULSES -> {
        HeartbeatSourceNode source = any(sources);
        source.stop();
        then(lasts, source::start);
      }
      case DEAF -> {
        Node device = anyDevice();
        sources.forEach(source -> cut(source.name(), device.name(), lasts.multipliedBy(8)));
      }
      case STALL -> {
        DeviceNode device = anyDevice();
        say("guard of " + device.name() + " stands still");
        device.stallGuard(LEAST_STALL.plus(lasts));
      }
      case MOVE -> {
        Duration uptime = part(MOST_UPTIME);
        say(node.name() + " moves to another host, up for " + uptime.toDays() + " days");
        node.kill(true);
        node.clock().moveToHost(uptime);
        then(lasts, node::start);
      }
      case RESTORE -> {
        SimulatedDisk.Backup backup = backups.remove(node.name());
        if (backup != null && !node.isErased()) {
          node.restore(backup, RESTORING);
        }
      }
    }
  }

  private void cut(String from, String to, Duration lasts) {
    say("cut " + from + " > " + to);
    network.cut(from, to);
    then(lasts, () -> network.restoreLink(from, to));
  }

  private void then(Duration pause, Runnable repair) {
    world.timeline().after(pause, repair);
  }

  private void say(String what) {
    world.trace().say("nemesis", what);
  }

  /** Powers off every machine for the given time, then restarts them all within a few seconds. */
  public void outage(Duration lasts) {
    say("the whole site is off for " + lasts.toDays() + " days");
    nodes.forEach(node -> node.kill(true));
    sources.forEach(HeartbeatSourceNode::stop);
    Timeline timeline = world.timeline();
    while (timeline.step(timeline.now())) {
      // Let the processes stop.
    }
    timeline.skip(lasts);
    for (Node node : nodes) {
      node.clock().boot();
      then(part(POWERING_UP), node::start);
    }
    sources.forEach(source -> then(part(POWERING_UP), source::start));
  }

  /** Repairs all faults. Erased devices stay erased. */
  public void rest() {
    say("rests");
    network.heal();
    network.calm();
    for (Node node : nodes) {
      node.clock().set(Duration.ZERO);
      node.disk().fill(false);
      node.start();
    }
    sources.forEach(HeartbeatSourceNode::start);
  }
}
