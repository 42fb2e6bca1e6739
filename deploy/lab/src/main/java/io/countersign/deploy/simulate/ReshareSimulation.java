package io.countersign.deploy.simulate;

import io.countersign.deploy.simulate.internal.fault.ByzantineDevice;
import io.countersign.deploy.simulate.internal.fault.CrashPoints;
import io.countersign.deploy.simulate.internal.fault.Nemesis;
import io.countersign.deploy.simulate.internal.fault.Restorer;
import io.countersign.deploy.simulate.internal.fixture.FixtureRing;
import io.countersign.deploy.simulate.internal.reshare.ReshareChecker;
import io.countersign.deploy.simulate.internal.reshare.ReshareScenario;
import io.countersign.deploy.simulate.internal.site.Client;
import io.countersign.deploy.simulate.internal.site.DeviceNode;
import io.countersign.deploy.simulate.internal.site.Node;
import io.countersign.deploy.simulate.internal.site.RollbackChecker;
import io.countersign.deploy.simulate.internal.site.ShareFolder;
import io.countersign.deploy.simulate.internal.site.Site;
import io.countersign.deploy.simulate.internal.site.World;
import io.countersign.deploy.simulate.internal.storage.SimulatedDisk;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.reshare.internal.ReshareMessage;
import io.countersign.protocol.reshare.internal.Run;
import io.countersign.protocol.reshare.internal.RunHeader;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.WireMessage;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One resharing of a whole ring under signing load, from the order to the destruction of the old
 * shares. It meets either the faults of a seed, or one {@code kill -9} at a chosen persisted step.
 * {@link ReshareChecker} judges it.
 *
 * <p>A 3-of-4 ring refreshes its keys, or changes their threshold and devices, while clients sign.
 * Besides the usual faults, a device may miss the run, deal a wrong sub-share, or return from a
 * copy or backup. The order must complete, every request must be signed, and no unrevoked device
 * may keep an old or uncommitted share.
 */
public final class ReshareSimulation {
  private static final Duration WARM_UP = Duration.ofSeconds(3);
  private static final Duration FAULTS = Duration.ofSeconds(6);
  private static final Duration LOOK = Duration.ofMillis(500);
  private static final Duration DEADLINE = Duration.ofMinutes(5);
  private static final int MOST_FAULTS = 6;

  private static final int UNRESTORED_ONE_IN = 4;
  private static final List<String> MODES = List.of("parallel", "serial");

  private final World world;
  private final ReshareScenario scenario;
  private final Site site;
  private final Map<String, ShareFolder> folders = new TreeMap<>();
  private final ReshareChecker checker;
  private final CrashPoints crashes;
  private final ByzantineDevice liar;
  private final List<Client> clients = new ArrayList<>();
  private final Map<Integer, RunHeader> headers = new HashMap<>();
  private @Nullable Restorer restorer;
  private @Nullable Client administrator;
  private boolean away;
  private boolean delayed;
  private boolean named;

  /** The records and share files with which a run starts or ends, and the time by then. */
  private record State(List<String> records, Map<String, Map<String, Octets>> files, Duration at) {}

  private record Result(Outcome outcome, State state, List<String> steps) {}

  private static final class AsDealt {
    private static final State STATE =
        new State(
            List.of(),
            FixtureRing.get().names(Role.DEVICE).stream()
                .collect(
                    Collectors.toMap(
                        name -> name, name -> ShareFolder.dealt(FixtureRing.get(), name))),
            Duration.ZERO);
  }

  private static final class Shrunk {
    private static final State STATE = undisturbed(ReshareScenario.SHRINK).state();
  }

  private ReshareSimulation(
      long seed, ReshareScenario scenario, String crash, @Nullable Consumer<String> reader) {
    this.scenario = scenario;
    State start = scenario == ReshareScenario.REPLACE ? Shrunk.STATE : AsDealt.STATE;
    world = World.of(seed, reader);
    world.timeline().skip(start.at());
    site = new Site(world, Optional.empty());
    checker = new ReshareChecker(world, site.checker.acts(), folders);
    crashes = new CrashPoints(world, crash);
    liar = new ByzantineDevice(world, ReshareScenario.FIRST);
    start.files().forEach((name, files) -> folders.put(name, new ShareFolder(name, files)));
    for (String record : start.records()) {
      checker.kept("administrator", record);
      site.nodes.forEach(
          node -> node.disk().mount().records().put(checker.ring().sequence(), record));
    }
    site.nodes.forEach(Node::takeRecords);
    site.devices.forEach(device -> device.keepSharesIn(folder(device)));
    site.network.pass(this::takes);
  }

  /**
   * Runs one seed, which chooses the resharing and the faults.
   *
   * @param reader receives the trace line by line; may be null
   */
  public static Outcome run(long seed, @Nullable Consumer<String> reader) {
    ReshareScenario[] all = ReshareScenario.values();
    ReshareScenario scenario = all[Math.floorMod(seed, all.length)];
    // A fault could keep the liar from being asked to deal.
    int faults =
        scenario == ReshareScenario.LIAR ? 0 : 1 + World.random(seed, "plan").nextInt(MOST_FAULTS);
    ReshareSimulation simulation = new ReshareSimulation(seed, scenario, "", reader);
    simulation.planRestore();
    return simulation.run(faults).outcome();
  }

  private void planRestore() {
    Random random = world.random("restored device");
    if (scenario.hasSpare() && random.nextInt(UNRESTORED_ONE_IN) != 0) {
      DeviceNode device = site.devices.get(random.nextInt(site.devices.size()));
      restorer = new Restorer(world, device, folder(device), checker::ring);
    }
  }

  /** Returns the persisted steps of every role in a scenario without faults. */
  static List<String> stepsOf(ReshareScenario scenario) {
    return undisturbed(scenario).steps();
  }

  /** Runs a scenario, and kills one node at one of its {@linkplain #stepsOf steps}. */
  static Outcome crash(ReshareScenario scenario, String step, @Nullable Consumer<String> reader) {
    Result result = new ReshareSimulation(1, scenario, step, reader).run(0);
    Outcome outcome = result.outcome();
    return outcome.broken().isPresent() || result.steps().contains(step)
        ? outcome
        : new Outcome(
            1, outcome.digest(), outcome.signed(), Optional.of("the step was never reached"));
  }

  private static Result undisturbed(ReshareScenario scenario) {
    Result result = new ReshareSimulation(1, scenario, "", null).run(0);
    result
        .outcome()
        .broken()
        .ifPresent(why -> {
          throw new IllegalStateException(scenario + " fails without any fault: " + why);
        });
    return result;
  }

  private Result run(int faults) {
    try {
      play(faults);
      Map<String, Map<String, Octets>> files = new TreeMap<>();
      folders.forEach((name, folder) -> files.put(name, folder.files()));
      int signed = (int) clients.stream().filter(Client::isDone).count();
      return new Result(
          new Outcome(world.seed(), world.trace().digest(), signed, world.trace().broken()),
          new State(checker.records(), files, world.timeline().now()),
          crashes.reached());
    } finally {
      site.close();
      liar.close();
      folders.values().forEach(ShareFolder::close);
    }
  }

  private void play(int faults) {
    site.start();
    runFor(WARM_UP);
    watch();
    if (restorer != null) {
      beforeOrder(restorer);
    }
    Ring start = checker.ring();
    world.trace().say("administrator", "orders " + scenario);
    away = scenario == ReshareScenario.AWAY;
    administrator = begin("administrator", scenario.order(world, start));
    Nemesis nemesis = new Nemesis(world, site.network, site.nodes, site.sources);
    nemesis.planTransient(faults, FAULTS);
    if (faults > 0) {
      world.timeline().after(FAULTS, nemesis::rest);
    }
    await(
        () -> scenario.isCommitted(start, checker.ring()),
        "I6",
        () -> "has not committed the order");
    away = false;
    await(
        () -> ReshareOrder.pending(checker.ring(), world.now()).isEmpty(),
        "I6",
        () -> "has a device that does not catch up");
    if (restorer == null) {
      awaitCleanup();
    } else {
      // A device that has lost its new share keeps the old one until a refresh.
      String restored = restorer.device().name() + "/";
      await(
          () -> checker.leftovers().stream().allMatch(file -> file.startsWith(restored)),
          "I1",
          () -> "still has " + checker.leftovers());
      afterOrder(restorer);
    }
    signInBothModes();
    await(
        () -> clients.stream().allMatch(Client::isDone),
        "I6",
        () ->
            "has not signed: "
                + clients.stream().filter(one -> !one.isDone()).map(Client::progress).toList());
    if (scenario == ReshareScenario.LIAR && !named) {
      world.trace().broken("I4", liar.name(), "is not named for its wrong sub-share");
    }
  }

  private void awaitCleanup() {
    await(() -> checker.leftovers().isEmpty(), "I1", () -> "still has " + checker.leftovers());
  }

  private void beforeOrder(Restorer restore) {
    await(
        () -> !administer(restore::listing) && isApplied(),
        "I6",
        () -> "has not listed the backup");
    restore.act();
    runFor(LOOK);
    restore.act();
  }

  /** Requires that the restored device comes back, and that a refresh gives it all its shares. */
  private void afterOrder(Restorer restore) {
    restore.finish();
    RollbackChecker rollbacks = site.checker.rollbacks();
    await(
        () -> restore.isBack(checker.ring()) && !rollbacks.isPending(),
        "I6",
        () -> "has not taken the restored device back");
    await(
        () ->
            !administer(restore::refresh)
                && restore.lacking(checker.ring()).isEmpty()
                && ReshareOrder.pending(checker.ring(), world.now()).isEmpty(),
        "I6",
        () -> "has not given the restored device " + restore.lacking(checker.ring()));
    awaitCleanup();
  }

  /**
   * Asks for a record with a change, unless the administrator still waits for another.
   *
   * @param wanted returns the change that a ring still needs, if any
   * @return true while the change is needed
   */
  private boolean administer(Function<Ring, Optional<RingChange>> wanted) {
    Ring ring = checker.ring();
    Optional<RingChange> change = wanted.apply(ring);
    if (change.isPresent() && isApplied() && (administrator == null || administrator.isDone())) {
      String name = "administrator-" + clients.size();
      administrator = begin(name, ReshareScenario.order(world, ring, change.get()));
      administrator.giveUpWhen(() -> checker.ring().sequence() > ring.sequence());
    }
    return change.isPresent();
  }

  /** The checker knows a record once it is saved. An administrator learns of it only later. */
  private boolean isApplied() {
    return site.coordinator.hasApplied(checker.ring().sequence());
  }

  private void watch() {
    site.coordinator.disk().watch((step, content) -> at(site.coordinator, step, content));
    for (DeviceNode device : site.devices) {
      ShareFolder folder = folder(device);
      device
          .disk()
          .watch((step, content) -> {
            folder.look();
            at(device, step, content);
          });
      folder.watch(change -> {
        crashes.at(device, folder, change);
        checker.requireShares();
      });
    }
  }

  private void at(Node node, SimulatedDisk.Step step, String content) {
    if (step == SimulatedDisk.Step.AFTER_RECORD) {
      checker.kept(node.name(), content);
      checker.requireShares();
    } else if (step == SimulatedDisk.Step.AFTER_LOG && content.contains("\"reshare-culprit\"")) {
      String culprit = LogRecord.ofLine(content).text("device");
      world.trace().say(node.name(), "names " + culprit);
      named = true;
      if (!hasLied(culprit)) {
        world.trace().broken("I4", node.name(), "blames " + culprit + ", which is honest");
      }
    }
    crashes.at(node, step, content);
  }

  private boolean hasLied(String device) {
    return liar.hasLied() && device.equals(liar.name());
  }

  private boolean takes(String from, String to, WireMessage message) {
    checker.left(from, message);
    if (away && (from.equals(ReshareScenario.LAST) || to.equals(ReshareScenario.LAST))) {
      return true;
    }
    return message instanceof DeviceProtocol.Reshare carrier
        && takes(from, to, ReshareMessage.of(carrier));
  }

  private boolean takes(String from, String to, ReshareMessage message) {
    for (DeviceNode device : site.devices) {
      if (device.name().equals(from)) {
        folder(device).look();
        if (!device.isUp()) {
          return true; // It was killed between its last write and this reply.
        }
      }
    }
    if (restorer != null) {
      restorer.count();
    }
    String why = message instanceof ReshareMessage.Declined no ? " " + no.refusal().check() : "";
    world
        .trace()
        .say(from, "in epoch " + message.epoch() + ": " + message.getClass().getSimpleName() + why);
    if (message instanceof ReshareMessage.Deal deal
        && headers.put(deal.epoch(), deal.header()) == null) {
      signInBothModes();
    }
    if (scenario == ReshareScenario.LIAR
        && !delayed
        && from.equals(ReshareScenario.LAST)
        && message instanceof ReshareMessage.Joined) {
      // If all honest devices answered before the liar, it would not be asked to deal.
      delayed = true;
      return true;
    }
    if (scenario == ReshareScenario.LIAR
        && from.equals(liar.name())
        && message instanceof ReshareMessage.Dealt dealt) {
      Ring ring = checker.ring();
      Optional<ReshareOrder> order = ReshareOrder.pending(ring, Client.KEY, world.now());
      RunHeader header = Objects.requireNonNull(headers.get(dealt.epoch()));
      order.ifPresent(open -> liar.lie(site.network, to, Run.of(ring, open, header), dealt));
      return true;
    }
    return false;
  }

  private void signInBothModes() {
    for (String mode : MODES) {
      String name = "client-" + clients.size();
      Octets document = Octets.of(name.getBytes(StandardCharsets.US_ASCII));
      begin(
          name,
          new Client.Order(
              Client.KEY,
              "document",
              "document.txt",
              SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256,
              mode,
              document));
    }
  }

  private Client begin(String name, Client.Order order) {
    Client client = new Client(world, site.coordinator, this::hasLied, name, order);
    clients.add(client);
    crashes.ignore(client.request());
    site.checker.asks(client.request(), client.document());
    client.begin();
    return client;
  }

  private ShareFolder folder(DeviceNode device) {
    return Objects.requireNonNull(folders.get(device.name()));
  }

  private void await(BooleanSupplier done, String invariant, Supplier<String> problem) {
    Duration end = world.timeline().now().plus(DEADLINE);
    while (world.trace().broken().isEmpty() && !done.getAsBoolean()) {
      if (world.timeline().now().compareTo(end) > 0) {
        world.trace().broken(invariant, "the ring", problem.get());
      }
      if (restorer != null) {
        administer(restorer::confirmation);
      }
      runFor(LOOK);
    }
  }

  private void runFor(Duration time) {
    Duration end = world.timeline().now().plus(time);
    while (world.trace().broken().isEmpty() && world.timeline().step(end)) {
      // Each step runs one task.
    }
  }
}
