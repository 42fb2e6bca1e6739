package io.countersign.deploy.simulate.internal.life;

import io.countersign.admin.internal.backup.BackupPlan;
import io.countersign.assessment.internal.facts.RecommendedRing;
import io.countersign.deploy.simulate.internal.fixture.DerivedKeys;
import io.countersign.deploy.simulate.internal.site.Calls;
import io.countersign.deploy.simulate.internal.site.Client;
import io.countersign.deploy.simulate.internal.site.DeviceNode;
import io.countersign.deploy.simulate.internal.site.Node;
import io.countersign.deploy.simulate.internal.site.World;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.internal.backup.CopyEntries;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * The events of a {@link Life} that move, lock and lose shares. A disk is lost only while every key
 * can spare it, because the manual tolerates no more.
 */
final class Keeping {
  private static final int FEWEST_DEVICES = 3;
  private static final int MOST_DEVICES = 5;
  private static final Duration SCHEDULE = Duration.ofDays(30);
  private static final Duration REPORTED = Duration.ofSeconds(3);

  private final Cast cast;
  private final World world;
  private final Calls calls;
  private final Machines machines;
  private final Administrator administrator;
  private final Random random;
  private final DiskCopies copies;
  private final Operator operator;
  private final List<DiskCopies.Snapshot> snapshots = new ArrayList<>();
  private int newDevices;
  private boolean hasLostDisk;
  private boolean isProtected;

  Keeping(Cast cast, Operator operator) {
    this.operator = operator;
    this.copies = cast.copies();
    this.cast = cast;
    this.world = cast.site().world;
    this.calls = cast.calls();
    this.machines = cast.machines();
    this.administrator = cast.administrator();
    this.random = world.random("keeping");
  }

  /** Locks the admin key and lists renewing backups in one record, and starts their renewal. */
  boolean protect() {
    isProtected = true;
    boolean signed =
        administrator.change(
            "locks the admin key and lists renewing backups",
            ring ->
                Commands.listing(ring, backups(ring, Founding.FOUNDERS))
                    .custody(custody ->
                        custody.withUnlock(RingRecord.SWA, RecommendedRing.ADMIN_UNLOCK)));
    calls.runFor(REPORTED);
    machines.alive().forEach(cast.renewals()::follow);
    return signed;
  }

  /** Sets a key's unlock mode. The admin key of a protected ring stays locked. */
  void lock() {
    String key = !isProtected && random.nextInt(3) == 0 ? RingRecord.SWA : Client.KEY;
    String mode =
        any(
            List.of(
                Custody.Storage.FILE,
                Custody.Storage.ARMING,
                Custody.Storage.REQUEST,
                Custody.Storage.REQUEST));
    lock(key, mode);
  }

  void lock(String key, String mode) {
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
                .custody(custody ->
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

  /** Orders both keys to other devices, with a majority as the threshold. */
  void reshare(String what, List<String> leaving, int joining) {
    int first = newDevices;
    newDevices += MOST_DEVICES;
    administrator.change(
        what,
        ring -> {
          RingChange change = RingChange.of(ring);

          List<String> devices = new ArrayList<>(intended(ring));
          devices.removeAll(leaving);

          for (int i = 1; i <= joining || devices.size() < FEWEST_DEVICES; i++) {
            devices.add(register(ring, change, "device-" + (first + i) + "x"));
          }
          leaving.forEach(change::leave);
          List<Custody.Holder> holders =
              devices.stream()
                  .map(device ->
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
      case 0 -> operator.cureFaults();
      case 1 -> machines.startNewDevices();
      default -> {}
    }
  }

  /** Copies the directory of a device, for a later rollback. */
  void snapshot() {
    snapshots.add(copies.snapshot(any(machines.alive())));
  }

  /** Backs up the devices that are ready for it, for two or three people as custodians. */
  void backUp() {
    List<String> people = new ArrayList<>(cast.people().humans());
    Collections.shuffle(people, random);
    List<String> custodians = people.subList(0, Math.min(people.size(), 2 + random.nextInt(2)));
    List<Custody.Copy> listed = new ArrayList<>();
    boolean signed =
        administrator.change(
            "lists backups for " + custodians,
            ring -> {
              listed.clear();
              listed.addAll(backups(ring, custodians));
              listed.removeIf(copy ->
                  !DiskCopies.matches(
                      ring,
                      CopyEntries.sealedAt(ring, copy),
                      new StoredShares(machines.folder(copy.party()).files())));
              return Commands.listing(ring, listed);
            });
    if (signed && !isProtected) {
      listed.forEach(copy -> copies.seal(machines.device(copy.party())));
    }
  }

  private List<Custody.Copy> backups(Ring ring, List<String> custodians) {
    List<String> devices = machines.alive().stream().map(Node::name).toList();
    return Commands.backups(
        ring,
        new BackupPlan(
            devices,
            custodians,
            Optional.of(RecommendedRing.CUSTODIANS_NEEDED),
            Optional.empty(),
            /* hot= */ false,
            /* renew= */ isProtected));
  }

  void rollBack() {
    putBack(snapshots.remove(random.nextInt(snapshots.size())));
    snapshot();
  }

  /** Puts a device back to before a refresh. */
  void rollBackOverRefresh() {
    DiskCopies.Snapshot copy = copies.snapshot(any(machines.alive()));
    String key = any(Founding.KEYS);
    if (refresh(key) && operator.cureFaults()) {
      putBack(copy);
    }
  }

  private void putBack(DiskCopies.Snapshot copy) {
    if (canSpare(copy.device())) {
      copies.putBack(copy);
      perhapsFinish();
    }
  }

  /** A backup that the command refuses comes back as a plain copy. */
  void restore() {
    if (copies.backups().isEmpty()) {
      backUp();
    }
    if (copies.backups().isEmpty()) {
      return;
    }
    DiskCopies.Backup backup = any(copies.backups());
    if (canSpare(backup.content().device())) {
      if (!copies.restore(backup, true)) {
        copies.putBack(backup.content());
      }
      perhapsFinish();
    }
  }

  void loseDevice() {
    if (lose(any(machines.alive()))) {
      perhapsFinish();
    }
  }

  /** Cures earlier losses, so that the next one need not. */
  void repairLosses() {
    hasLostDisk = hasLostDisk && !operator.cureFaults();
  }

  /** Loses a device, and perhaps restores it. It leaves all cures for later. */
  void loseOrRestore() {
    DeviceNode device = any(machines.alive());
    if (lose(device) && random.nextBoolean()) {
      copies.renewed(device.name()).ifPresent(file -> copies.restore(file, true));
    }
  }

  boolean lose(DeviceNode device) {
    if (!canSpare(device)) {
      return false;
    }
    world.trace().say(device.name(), "is lost for good");
    device.retire();
    return true;
  }

  /**
   * Returns true if earlier losses are repaired, every key has t other usable shares, and no record
   * is half signed: a device that forgets its partial signature may sign a second one.
   */
  private boolean canSpare(DeviceNode device) {
    if (hasLostDisk && !operator.cureFaults()) {
      return false;
    }
    calls.runFor(REPORTED);
    Truth truth = new Truth(cast);
    hasLostDisk =
        !device.isRetired()
            && cast.checker().promised(truth.ring().sequence() + 1).isEmpty()
            && truth.keys().stream().allMatch(key -> truth.canSpare(key, device.name()));
    return hasLostDisk;
  }

  private <T> T any(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }
}
