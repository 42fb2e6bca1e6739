package io.countersign.deploy.simulate.internal.life;

import io.countersign.deploy.simulate.internal.site.DeviceNode;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Delegations;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.custody.RenewingBackups;
import io.countersign.protocol.internal.backup.CopyEntries;
import io.countersign.protocol.internal.unlock.Keepers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * What is really so at one moment of a {@link Life}: by the files on the devices' disks and in the
 * backups, and the cards in people's hands. It uses no report, and no code of the assessment.
 */
final class Truth {
  private final Ring ring;
  private final long now;
  private final People people;
  private final DiskCopies copies;

  /** The devices whose directory exists, or will once they are installed. */
  private final Map<String, StoredShares> disks = new HashMap<>();

  private final Set<String> running = new HashSet<>();

  Truth(Cast cast) {
    this.ring = cast.machines().ring();
    this.now = cast.site().world.now().getEpochSecond();
    this.people = cast.people();
    this.copies = cast.copies();
    for (DeviceNode device : cast.machines().alive()) {
      disks.put(device.name(), new StoredShares(cast.machines().folder(device.name()).files()));
      if (device.isUp()) {
        running.add(device.name());
      }
    }
  }

  Ring ring() {
    return ring;
  }

  /** Returns the keys that are not deleted. */
  List<Ring.KeySet> keys() {
    return ring.keys().stream().filter(key -> !key.deleted()).toList();
  }

  List<String> devices() {
    return ring.inForce(Role.DEVICE).stream().map(Ring.Party::name).toList();
  }

  private List<String> holders(Ring.KeySet key) {
    return key.record().devices().stream()
        .map(KeyRecord.Device::name)
        .filter(name -> !ring.revokes(name))
        .toList();
  }

  private int beyondThreshold(Ring.KeySet key, Predicate<String> counts) {
    return (int) holders(key).stream().filter(counts).count() - key.record().threshold();
  }

  /** Returns how many devices can be lost now, with the key still signing. */
  int margin(Ring.KeySet key) {
    return beyondThreshold(key, device -> canSign(key, device));
  }

  /** Returns true if fewer than t shares that can be opened exist, on disks or in backups. */
  boolean isLost(Ring.KeySet key) {
    return beyondThreshold(
            key,
            device ->
                keeps(key, device)
                    || copies.backupsOf(device).stream()
                        .anyMatch(copy -> opens(copy.shares(), key)))
        < 0;
  }

  /** Returns true if t other devices have a share that can be opened. */
  boolean canSpare(Ring.KeySet key, String device) {
    return beyondThreshold(key, other -> !other.equals(device) && keeps(key, other)) >= 0;
  }

  /** Returns true if every holder runs with its share, so that reports can tell all about a key. */
  boolean isInPlainSight(Ring.KeySet key) {
    return holders(key).stream().allMatch(device -> runs(device) && !lacksShare(key, device));
  }

  boolean runs(String device) {
    return running.contains(device);
  }

  private Optional<StoredShares> disk(String device) {
    return Optional.ofNullable(disks.get(device));
  }

  private boolean keeps(Ring.KeySet key, String device) {
    return disk(device).filter(shares -> opens(shares, key)).isPresent();
  }

  private boolean opens(StoredShares shares, Ring.KeySet key) {
    return shares.holds(key) && shares.lock(key).filter(this::isLost).isEmpty();
  }

  private boolean isLost(Keepers lock) {
    return inHand(lock).size() < lock.need();
  }

  private List<String> inHand(Keepers lock) {
    return lock.cards().stream()
        .filter(card -> hasCard(card.name(), card.agreement().hex()))
        .map(Keepers.Keeper::name)
        .toList();
  }

  private boolean hasCard(String name, String agreement) {
    return people.approvers().contains(name)
        && people.card(name).filter(card -> card.agreementKey().equals(agreement)).isPresent();
  }

  private boolean canSign(Ring.KeySet key, String device) {
    if (!runs(device)
        || !keeps(key, device)
        || (isUnconfirmed(device) && !key.name().equals(RingRecord.SWA))) {
      return false;
    }
    List<String> approvers =
        people.approvers().stream()
            .filter(this::isValid)
            .filter(name ->
                ring.agent(name, device)
                    .filter(agent -> !agent.revoked() && agent.keys().contains(key.name()))
                    .isPresent())
            .toList();
    Optional<Keepers> lock = disk(device).flatMap(shares -> shares.lock(key));
    return together(approvers) >= Founding.QUORUM
        && lock.stream()
            .allMatch(one ->
                together(inHand(one).stream().filter(approvers::contains).toList()) >= one.need());
  }

  private boolean isValid(String name) {
    return people.card(name).isPresent() && now <= ring.record().cards().getOrDefault(name, 0L);
  }

  /** One person counts once. A life has one role at most, with one holder. */
  private int together(List<String> names) {
    Set<String> persons = new HashSet<>();
    for (String name : names) {
      Optional<Delegations.Role> role = ring.policy().delegations().role(name);
      role.map(Delegations.Role::holders).orElse(List.of(name)).stream()
          .filter(this::isValid)
          .forEach(persons::add);
    }
    return persons.size();
  }

  boolean isUnconfirmed(String device) {
    return copies.unlisted(ring, device).isPresent();
  }

  boolean lacksShare(Ring.KeySet key, String device) {
    return disk(device).filter(shares -> !shares.holds(key)).isPresent();
  }

  boolean hasLock(Ring.KeySet key, String device) {
    return disk(device).flatMap(shares -> shares.lock(key)).isPresent();
  }

  /** Returns true if a device's lock is for other cards than those in force. */
  boolean hasEarlierLock(String device) {
    return ring.keysOf(device).stream()
        .anyMatch(key ->
            disk(device)
                .flatMap(shares -> shares.lock(key))
                .filter(lock ->
                    !CopyEntries.lock(key.name(), lock)
                        .equals(CopyEntries.lock(key.name(), Keepers.of(ring, key.name(), device))))
                .isPresent());
  }

  boolean hasLostLock(Ring.KeySet key, String device) {
    return disk(device).flatMap(shares -> shares.lock(key)).filter(this::isLost).isPresent();
  }

  boolean hasLockOfTooFewPeople(Ring.KeySet key, String device) {
    return disk(device)
        .flatMap(shares -> shares.lock(key))
        .filter(lock -> !isLost(lock) && together(inHand(lock)) < lock.need())
        .isPresent();
  }

  /** Returns true if something holds for any share of any key. */
  boolean ofAnyShare(BiPredicate<Ring.KeySet, String> holds) {
    return keys().stream()
        .anyMatch(key -> holders(key).stream().anyMatch(device -> holds.test(key, device)));
  }

  boolean hasExpiredCard() {
    return !people.approvers().stream().allMatch(this::isValid);
  }

  /**
   * Returns the devices that should have a backup, and have none that cards in force restore whole.
   * Once any device has one, so should each that was not among the first.
   */
  List<String> withoutBackup() {
    return devices().stream()
        .filter(device -> !ring.keysOf(device).isEmpty())
        .filter(device ->
            !ring.policy().custody().copiesOf(device).isEmpty()
                || (!ring.policy().custody().copies().isEmpty() && !copies.isOfFirstRecord(device)))
        .filter(device -> !hasBackup(device))
        .toList();
  }

  boolean hasBackup(String device) {
    return copies.backupsOf(device).stream().anyMatch(this::isRestorable);
  }

  /** Returns the devices that have a share and a renewing backup. */
  List<String> renewing() {
    return devices().stream()
        .filter(device ->
            !ring.keysOf(device).isEmpty() && RenewingBackups.of(ring, device).isPresent())
        .toList();
  }

  /**
   * Returns true if a device renews its backup, and has no file of the newest record and the last
   * two days.
   */
  boolean hasLateRenewal(String device) {
    long due = now - Duration.ofDays(2).toSeconds();
    return RenewingBackups.of(ring, device).isPresent()
        && copies
            .renewed(device)
            .filter(file ->
                file.ring().sequence() == ring.sequence() && file.sealed().getEpochSecond() > due)
            .isEmpty();
  }

  /** Returns the running devices that have a locked key's share on disk outside its lock. */
  List<String> exposed() {
    return devices().stream()
        .filter(this::runs)
        .filter(device ->
            ring.keysOf(device).stream()
                .filter(key -> ring.policy().custody().isLocked(key.name()))
                .anyMatch(key -> !lacksShare(key, device) && !hasLock(key, device)))
        .toList();
  }

  private boolean isRestorable(DiskCopies.Backup backup) {
    Custody.Copy listed = backup.held();
    return ring.keysOf(listed.party()).stream().allMatch(key -> opens(backup.shares(), key))
        && listed.custodians().stream().filter(one -> hasCard(one.name(), one.agreement())).count()
            >= listed.need();
  }

  /** Describes all that keeps the ring from being whole, apart from its backups. */
  List<String> defects() {
    List<String> all = new ArrayList<>();
    devices().stream().filter(one -> !runs(one)).forEach(one -> all.add(one + " does not run"));
    for (Ring.KeySet key : keys()) {
      holders(key).stream()
          .filter(device -> !canSign(key, device))
          .forEach(device -> all.add(device + " cannot sign with " + key.name()));
    }
    Custody custody = ring.policy().custody();
    custody.reshares().forEach(order -> all.add("the resharing of " + order.key() + " is pending"));
    custody.leaving().forEach(device -> all.add(device + " has yet to leave"));
    return all;
  }
}
