package io.countersign.deploy.simulate;

import io.countersign.deploy.simulate.internal.fault.ByzantineCoordinator;
import io.countersign.deploy.simulate.internal.fault.Nemesis;
import io.countersign.deploy.simulate.internal.fixture.RenewalRecord;
import io.countersign.deploy.simulate.internal.runtime.SimulatedClock;
import io.countersign.deploy.simulate.internal.site.Client;
import io.countersign.deploy.simulate.internal.site.CoordinatorNode;
import io.countersign.deploy.simulate.internal.site.DeviceNode;
import io.countersign.deploy.simulate.internal.site.InvariantChecker;
import io.countersign.deploy.simulate.internal.site.Node;
import io.countersign.deploy.simulate.internal.site.Site;
import io.countersign.deploy.simulate.internal.site.World;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One deterministic run of a whole ring. Clients request signatures while the {@link Nemesis}
 * injects faults; then all faults end, and every accepted request must be signed soon (I6). Some
 * runs continue with a site-wide outage, after which the ring must sign again (I9).
 *
 * <p>The ring signs while messages are lost, delayed, repeated and reordered, disks fill, clocks
 * move, nodes die in mid-write, and a device or second coordinator lies. Nodes also move to other
 * hosts or return from old copies, and the site is switched off for days, or until all cards have
 * expired.
 *
 * <p>The invariants I2 and I4 to I7 are checked after every message.
 */
public final class Simulation {
  private static final Duration LOOK = Duration.ofSeconds(1);
  private static final Duration FIRST = Duration.ofSeconds(1);
  private static final Duration FAULTS_END = Duration.ofSeconds(30);
  private static final Duration DEADLINE = Duration.ofSeconds(100);
  private static final Duration ASKED_AGAIN = Duration.ofSeconds(130);
  private static final Duration SETTLING = Duration.ofSeconds(20);
  private static final Duration RECOVERY = Duration.ofSeconds(90);
  private static final Duration WEEKEND = Duration.ofDays(3);

  /** The known ring's cards and certificates last a hundred years. */
  private static final Duration PAST_EXPIRY = Duration.ofDays(101 * 365);

  private static final int OUTAGE_ONE_IN = 5;
  private static final int PAST_EXPIRY_ONE_IN = 4;
  private static final int MOST_FAULTS = 8;
  private static final int MOST_CLIENTS = 4;

  private final World world;
  private final Site site;
  private final CoordinatorNode coordinator;
  private final List<DeviceNode> devices;
  private final List<Node> nodes;
  private final List<Client> clients = new ArrayList<>();
  private final Nemesis nemesis;
  private final InvariantChecker checker;
  private final ByzantineCoordinator impostor;

  private Simulation(long seed, @Nullable Consumer<String> reader) {
    world = World.of(seed, reader);
    site = new Site(world, Optional.empty());
    coordinator = site.coordinator;
    devices = site.devices;
    nodes = site.nodes;
    checker = site.checker;
    nemesis = new Nemesis(world, site.network, nodes, site.sources);
    impostor = new ByzantineCoordinator(world, site.network);
    site.network.pass(impostor);
  }

  /**
   * Runs one seed.
   *
   * @param reader receives the trace line by line; may be null
   */
  public static Outcome run(long seed, @Nullable Consumer<String> reader) {
    Simulation simulation = new Simulation(seed, reader);
    try {
      simulation.play();
      return simulation.outcome();
    } finally {
      simulation.end();
    }
  }

  private void play() {
    site.start();
    Random random = world.random("plan");
    int wanted = 1 + random.nextInt(MOST_CLIENTS);
    for (int i = 1; i <= wanted; i++) {
      int number = i;
      long at = (long) (random.nextDouble() * FAULTS_END.minus(FIRST.multipliedBy(2)).toNanos());
      world.timeline().after(FIRST.toNanos() + at, () -> begin(number));
    }
    nemesis.plan(random.nextInt(MOST_FAULTS + 1), FIRST, FAULTS_END);
    until(FAULTS_END, false);
    nemesis.rest();
    impostor.rest();
    until(DEADLINE, true);
    requireSigned();
    if (isSound()) {
      checker.rollbacks().requireSettled();
    }
    if (isSound() && random.nextBoolean()) {
      coordinator.kill(true);
      world.timeline().after(LOOK, coordinator::start);
      clients.forEach(Client::askAgain);
      until(ASKED_AGAIN, true);
      requireSigned();
    }
    if (random.nextInt(OUTAGE_ONE_IN) == 0) {
      signAfterOutage(random.nextInt(PAST_EXPIRY_ONE_IN) == 0);
    }
  }

  private void signAfterOutage(boolean pastExpiry) {
    runFor(SETTLING, false);
    if (!isSound() || !canSign()) {
      return;
    }
    List<DeviceNode> intact = devices.stream().filter(device -> !device.isErased()).toList();
    if (pastExpiry) {
      nodes.forEach(Node::takeRecords);
    }
    Duration outage = pastExpiry ? PAST_EXPIRY : WEEKEND;
    nemesis.outage(outage);
    if (pastExpiry) {
      renew();
    }
    begin(MOST_CLIENTS + 1);
    runFor(SETTLING, false);
    runFor(RECOVERY, true);
    intact.stream()
        .filter(DeviceNode::isErased)
        .forEach(device -> world.trace().broken("I9", device.name(), "is erased by an outage"));
    requireSigned();
    if (isSound()) {
      world.trace().say("ring", "signs again after " + outage.toDays() + " days");
    }
  }

  /** Checks that expired cards can approve their own renewal and nothing else. */
  private void renew() {
    begin(MOST_CLIENTS + 2).expectRefusal();
    runFor(RECOVERY, true);
    Instant now = SimulatedClock.rightAt(world.timeline().now());
    Client administrator =
        Client.ofRecord(
            world, coordinator, impostor::isSuspect, RenewalRecord.of(world.known(), now));
    begin(administrator);
    runFor(RECOVERY, true);
    if (administrator.isDone()) {
      world.trace().say("ring", "has renewed its cards and certificates");
    }
    runFor(SETTLING, false);
  }

  private void runFor(Duration time, boolean orDone) {
    until(world.timeline().now().plus(time), orDone);
  }

  private Client begin(int number) {
    Client client = Client.ofDocument(world, coordinator, impostor::isSuspect, number);
    begin(client);
    return client;
  }

  private void begin(Client client) {
    clients.add(client);
    checker.asks(client.request(), client.document());
    client.begin();
  }

  private boolean isSound() {
    return world.trace().broken().isEmpty();
  }

  private void until(Duration end, boolean orDone) {
    while (isSound() && !(orDone && isDone()) && world.timeline().step(end)) {
      // Each step runs one task.
    }
  }

  private boolean isDone() {
    return clients.stream().allMatch(Client::isDone)
        && !checker.rollbacks().isPending()
        && nodes.stream().noneMatch(Node::isHeld);
  }

  private boolean canSign() {
    int need = world.known().ring().key(Client.KEY).orElseThrow().record().threshold();
    long left =
        devices.stream()
            .filter(device -> !device.isErased() && !impostor.isSuspect(device.name()))
            .count();
    return left >= need;
  }

  private void requireSigned() {
    if (isSound() && canSign()) {
      clients.stream()
          .filter(client -> !client.isDone())
          .forEach(client ->
              world
                  .trace()
                  .broken("I6", client.name(), "has no signature although all faults are over"));
    }
  }

  private Outcome outcome() {
    int signed = (int) clients.stream().filter(Client::isDone).count();
    return new Outcome(world.seed(), world.trace().digest(), signed, world.trace().broken());
  }

  private void end() {
    site.close();
    impostor.close();
  }
}
