package io.countersign.deploy.simulate.internal.life;

import io.countersign.coordinator.CustodyView;
import io.countersign.coordinator.LocksView;
import io.countersign.deploy.simulate.internal.fault.Nemesis;
import io.countersign.deploy.simulate.internal.fault.Restorer;
import io.countersign.deploy.simulate.internal.fixture.DerivedKeys;
import io.countersign.deploy.simulate.internal.site.Calls;
import io.countersign.deploy.simulate.internal.site.Client;
import io.countersign.deploy.simulate.internal.site.DeviceNode;
import io.countersign.deploy.simulate.internal.site.Node;
import io.countersign.deploy.simulate.internal.site.World;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.ReshareOrder;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The events of a {@link Life} that move, lock and lose shares, and their repair. A disk is lost
 * only while every key can spare it, because the manual tolerates no more.
 */
final class Keeping {
  private static final int FEWEST_DEVICES = 3;
  private static final int MOST_DEVICES = 5;
  private static final Duration SCHEDULE = Duration.ofDays(30);
  private static final Duration REPORTED = Duration.ofSeconds(3);
  private static final Duration RESHARING = Duration.ofSeconds(15);

  private final Life.Cast cast;
  private final World world;
  private final Calls calls;
  private final Machines machines;
  private final Administrator administrator;
  private final Random random;
  private final List<Restorer> snapshots = new ArrayList<>();
  private final List<Restorer> backups = new ArrayList<>();
  private final List<Restorer> restored = new ArrayList<>();
  private int copies;
  private int newDevices;

  Keeping(Life.Cast cast) {
    this.cast = cast;
    this.world = cast.site().world;
    this.calls = cast.calls();
    this.machines = cast.machines();
    this.administrator = cast.administrator();
    this.random = world.random("keeping");
  }

  /** Sets a key's unlock mode. */
  void lock() {
    String key = random.nextInt(3) == 0 ? RingRecord.SWA : Client.KEY;
    String mode =
        any(
            List.of(
                Custody.Storage.FILE,
                Custody.Storage.ARMING,
                Custody.Storage.REQUEST,
                Custody.Storage.REQUEST));
    administrator.change(
        "sets unlock = " + mode + " for " + key,
        ring -> RingChange.of(ring).custody(custody -> custody.withUnlock(key, mode)));
    calls.runFor(REPORTED);
  }

  void refresh() {
    refresh(any(Founding.KEYS));
    perhapsFinish();
  }

  boolean refresh(String key) {
    return administrator.change("refreshes " + key, ring -> RingChange.of(ring).refresh(key));
  }

  /** Schedules the refresh of the document key, and lets it come due. */
  void schedule() {
    administrator.change(
        "schedules a refresh",
        ring ->
            RingChange.of(ring)
                .custody(
                    custody ->
                        custody.with(
                            new Custody.Storage(
                                Client.KEY, custody.unlock(Client.KEY), SCHEDULE.toSeconds()))));
    calls.sleepUntil(world.now().plus(SCHEDULE));
  }

  void addDevice() {
    if (intended(machines.ring()).size() < MOST_DEVICES) {
      reshare("adds a device", List.of(), 1);
      perhapsFinish();
    }
  }

  void replaceDevice() {
    String old = any(intended(machines.ring()));
    reshare("replaces " + old, List.of(old), 1);
    perhapsFinish();
  }

  void removeDevice() {
    List<String> devices = intended(machines.ring());
    if (devices.size() > FEWEST_DEVICES) {
      String old = any(devices);
      reshare("removes " + old, List.of(old), 0);
      perhapsFinish();
    }
  }

  /** Orders a new device, and cancels the order before that device runs. */
  void cancel() {
    reshare("replaces a device", List.of(any(intended(machines.ring()))), 1);
    administrator.change(
        "cancels all resharings",
        ring -> {
          RingChange change = RingChange.of(ring);
          ring.policy().custody().reshares().forEach(order -> change.cancelReshare(order.key()));
          return change;
        });
  }

  /** Returns the unrevoked devices that hold the admin key, or are ordered to. */
  private static List<String> intended(Ring ring) {
    return ring
        .policy()
        .custody()
        .reshare(RingRecord.SWA)
        .map(Custody.Reshare::devices)
        .orElseGet(() -> ReshareOrder.holders(ring.configuration(), ring.swa().record()))
        .stream()
        .map(Custody.Holder::device)
        .toList();
  }

  /**
   * Orders both keys to other devices, with a majority as the threshold. Dead devices are revoked.
   */
  private void reshare(String what, List<String> leaving, int joining) {
    int first = newDevices;
    newDevices += MOST_DEVICES;
    administrator.change(
        what,
        ring -> {
          RingChange change = RingChange.of(ring);
          List<String> dead = machines.dead();
          dead.forEach(change::retire);
          List<String> devices = new ArrayList<>(intended(ring));
          devices.removeAll(leaving);
          devices.removeAll(dead);
          for (int i = 1; i <= joining || devices.size() < FEWEST_DEVICES; i++) {
            devices.add(register(ring, change, "device-" + (first + i)));
          }
          leaving.stream().filter(device -> !dead.contains(device)).forEach(change::leave);
          List<Custody.Holder> holders =
              devices.stream()
                  .map(
                      device ->
                          new Custody.Holder(device, Founding.QUORUM, cast.people().approvers()))
                  .toList();
          Founding.KEYS.forEach(key -> change.reshare(key, devices.size() / 2 + 1, holders));
          return change;
        });
  }

  private String register(Ring ring, RingChange change, String device) {
    change.put(DerivedKeys.of(device, 0).entry(Role.DEVICE));
    for (String name : cast.people().approvers()) {
      Ring.Agent agent = ring.agent(name).orElseThrow();
      change.put(
          new RingRecord.AgentEntry(
              name,
              device,
              "",
              Octets.of(agent.userKey().getEncoded()).hex(),
              agent.notAfter(),
              false,
              List.of()));
    }
    return device;
  }

  /** Often the next events meet a pending order, whose new device may not even run yet. */
  private void perhapsFinish() {
    switch (random.nextInt(3)) {
      case 0 -> repair();
      case 1 -> machines.startNewDevices();
      default -> {}
    }
  }

  /** Copies the directory of a device, for a later rollback. */
  void snapshot() {
    Restorer copy = copyOf(any(machines.alive()), false);
    copy.act();
    snapshots.add(copy);
  }

  /** Makes a backup that a record lists. */
  void backUp() {
    Restorer copy = copyOf(any(machines.alive()), true);
    if (administrator.change(
        "lists a backup of " + copy.device().name(),
        ring -> copy.listing(ring).orElseGet(() -> RingChange.of(ring)))) {
      copy.act();
      backups.add(copy);
    }
  }

  private Restorer copyOf(DeviceNode device, boolean backup) {
    return new Restorer(
        world, device, machines.folder(device.name()), machines::ring, ++copies, backup);
  }

  void rollBack() {
    putBack(snapshots);
    snapshot();
  }

  void restore() {
    if (backups.isEmpty()) {
      backUp();
    }
    putBack(backups);
  }

  private void putBack(List<Restorer> from) {
    if (from.isEmpty()) {
      return;
    }
    Restorer copy = from.remove(random.nextInt(from.size()));
    if (canSpare(copy.device())) {
      copy.finish();
      calls.runThrough(Nemesis.RESTORING);
      cast.checker().restored(copy.device().name());
      restored.add(copy);
      perhapsFinish();
    }
  }

  void loseDevice() {
    DeviceNode device = any(machines.alive());
    if (canSpare(device)) {
      world.trace().say(device.name(), "is lost for good");
      device.retire();
      perhapsFinish();
    }
  }

  /**
   * Returns true if earlier losses are repaired, every key has t other usable shares, and no record
   * is half signed: a device that forgets its partial signature may sign a second one.
   */
  private boolean canSpare(DeviceNode device) {
    if ((!restored.isEmpty() || !machines.dead().isEmpty()) && !repair()) {
      return false;
    }
    calls.runFor(REPORTED);
    Map<String, Optional<List<LocksView.Share>>> locks = new HashMap<>();
    Founding.KEYS.forEach(key -> locks.put(key, cast.requester().locks(key)));
    calls.runFor(Duration.ZERO);
    Ring ring = machines.ring();
    return !device.isRetired()
        && cast.checker().promised(ring.sequence() + 1).isEmpty()
        && ring.keys().stream()
            .allMatch(
                key ->
                    locks
                        .getOrDefault(key.name(), Optional.empty())
                        .filter(all -> usable(key, all, device) >= key.record().threshold())
                        .isPresent());
  }

  private long usable(Ring.KeySet key, List<LocksView.Share> locks, DeviceNode without) {
    return machines.alive().stream()
        .filter(device -> !device.equals(without))
        .map(Node::name)
        .filter(
            name ->
                machines.folder(name).holds(key)
                    && !KeyEpochs.absent(machines.ring(), key.name()).contains(name))
        .filter(
            name ->
                locks.stream()
                    .filter(lock -> lock.device().equals(name))
                    .allMatch(lock -> lock.need() > 0 && lock.agents().size() >= lock.need()))
        .count();
  }

  /** Takes the steps that the manual gives for the ring's state. Returns true if none is left. */
  boolean repair() {
    machines.startNewDevices();
    calls.await(
        () ->
            machines.alive().stream().allMatch(Node::isUp)
                && !cast.site().checker.rollbacks().isPending(),
        Nemesis.RESTORING.plus(RESHARING));
    administrator.renew();
    restored.stream().filter(this::isTooOld).forEach(copy -> copy.device().retire());
    restored.removeIf(copy -> copy.device().isRetired());
    for (Restorer copy : restored) {
      ask("confirms the restore of " + copy.device().name(), copy::confirmation);
    }
    if (!machines.dead().isEmpty()) {
      reshare("replaces the lost " + machines.dead(), List.of(), 1);
      machines.startNewDevices();
    }
    for (Restorer copy : restored) {
      ask("refreshes the shares of " + copy.device().name(), copy::refresh);
    }
    if (!ReshareOrder.pending(machines.ring(), world.now()).isEmpty() || !isQuiet()) {
      calls.runFor(REPORTED);
      Founding.KEYS.forEach(cast.requester()::unlock);
      if (!calls.await(this::isQuiet, RESHARING)) {
        followAdvice();
      }
      calls.runFor(REPORTED);
    }
    restored.removeIf(
        copy -> copy.isBack(machines.ring()) && copy.lacking(machines.ring()).isEmpty());
    return unfinished().isEmpty();
  }

  /** Replaces or revokes the devices with lost locks, as the orders that stand still advise. */
  private void followAdvice() {
    List<CustodyView.Order> orders = cast.requester().orders();
    List<String> replaced = advised(orders, "device replace %s --with NEW");
    if (!replaced.isEmpty()) {
      reshare("replaces, as advised, " + replaced, replaced, replaced.size());
      machines.startNewDevices();
    }
    for (String device : advised(orders, "member revoke %s")) {
      administrator.change(
          "revokes, as advised, " + device, ring -> RingChange.of(ring).revoke(device));
    }
  }

  private List<String> advised(List<CustodyView.Order> orders, String command) {
    return machines.alive().stream()
        .map(Node::name)
        .filter(
            device ->
                orders.stream()
                    .filter(CustodyView.Order::blocked)
                    .anyMatch(
                        order ->
                            order
                                .text()
                                .contains("'countersign " + command.replace("%s", device) + "'")))
        .toList();
  }

  /** A plain copy that lacks its continuity key never gets a share again, and must be replaced. */
  private boolean isTooOld(Restorer copy) {
    Ring ring = machines.ring();
    return !copy.isFromBackup()
        && copy.lacking(ring).stream()
            .anyMatch(key -> KeyEpochs.continuityKey(ring, key, copy.device().name()).isPresent());
  }

  private void ask(String what, Function<Ring, Optional<RingChange>> wanted) {
    if (wanted.apply(machines.ring()).isPresent()) {
      administrator.change(what, ring -> wanted.apply(ring).orElseGet(() -> RingChange.of(ring)));
    }
  }

  private boolean isQuiet() {
    Custody custody = machines.ring().policy().custody();
    return custody.reshares().isEmpty() && custody.leaving().isEmpty();
  }

  /** Describes what is still to be repaired. */
  List<String> unfinished() {
    Custody custody = machines.ring().policy().custody();
    List<String> all = new ArrayList<>();
    custody.reshares().forEach(order -> all.add("the resharing of " + order.key()));
    custody.leaving().forEach(device -> all.add("the departure of " + device));
    machines.dead().forEach(device -> all.add("the replacement of " + device));
    restored.forEach(copy -> all.add("the restore of " + copy.device().name()));
    return all;
  }

  private <T> T any(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  /** Returns what the coordinator says of the pending orders. */
  String waits() {
    return cast.requester().orders().stream()
        .map(order -> "; " + order.text())
        .collect(Collectors.joining());
  }
}
