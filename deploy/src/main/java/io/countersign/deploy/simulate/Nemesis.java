package io.countersign.deploy.simulate;

import java.time.Duration;
import java.util.List;
import java.util.Random;

/** Does to the ring what the seed says, and mends it after a while. */
final class Nemesis {
  private static final int WRONG_CLOCK_SECONDS = 8;

  /** Longer than a device may act without its heartbeat. */
  private static final Duration LEAST_STALL = Duration.ofSeconds(8);

  private final World world;
  private final Network network;
  private final List<Node> nodes;
  private final List<PulseNode> pulses;
  private final Random random;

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
    STALL
  }

  Nemesis(World world, Network network, List<Node> nodes, List<PulseNode> pulses) {
    this.world = world;
    this.network = network;
    this.nodes = nodes;
    this.pulses = pulses;
    this.random = world.random("nemesis");
  }

  /** Plans so many faults between two times. */
  void plan(int faults, Duration from, Duration to) {
    for (int i = 0; i < faults; i++) {
      world.timeline().after(from.plus(part(to.minus(from))), this::strike);
    }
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

  private void strike() {
    Fault fault = any(List.of(Fault.values()));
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
        network.weather(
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
        PulseNode pulse = any(pulses);
        pulse.stop();
        then(lasts, pulse::start);
      }
      case DEAF -> {
        Node device = anyDevice();
        pulses.forEach(pulse -> cut(pulse.name(), device.name(), lasts.multipliedBy(8)));
      }
      case STALL -> {
        DeviceNode device = anyDevice();
        say("guard of " + device.name() + " stands still");
        device.stallGuard(LEAST_STALL.plus(lasts));
      }
    }
  }

  private void cut(String from, String to, Duration lasts) {
    say("cut " + from + " > " + to);
    network.cut(from, to);
    then(lasts, () -> network.mend(from, to));
  }

  private void then(Duration pause, Runnable mended) {
    world.timeline().after(pause, mended);
  }

  private void say(String what) {
    world.trace().say("nemesis", what);
  }

  /** From now on nothing is broken but what was erased. */
  void rest() {
    say("rests");
    network.heal();
    network.calm();
    for (Node node : nodes) {
      node.clock().set(Duration.ZERO);
      node.disk().fill(false);
      node.start();
    }
    pulses.forEach(PulseNode::start);
  }
}
