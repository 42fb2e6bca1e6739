package io.countersign.assessment.internal.facts;

import io.countersign.assessment.internal.Wording;
import io.countersign.coordinator.LocksView;
import io.countersign.coordinator.StatusView;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.access.Roster;
import io.countersign.protocol.evidence.internal.custody.RenewingBackups;
import io.countersign.protocol.internal.backup.CopyState;
import io.countersign.protocol.internal.node.DeviceCondition;
import io.countersign.protocol.internal.unlock.Keepers;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.wire.LockState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/**
 * Works out the state of each device's share of each key: whether it can be used now, and whether
 * the key is lost for good. A key signs with a threshold t of its shares, and each device uses its
 * share only with a quorum of its approvers. Most findings start from this.
 */
public final class Shares {
  private static final String UP = "up";
  private static final Set<String> ANSWERING = Set.of(UP, "no-shares");

  private final Ring ring;
  private final Roster roster;
  private final TokensAndBackups tokensAndBackups;
  private final StatusView status;
  private final Map<String, StatusView.DeviceView> devices = new HashMap<>();
  private final Map<List<String>, LocksView.Share> locks = new HashMap<>();

  /** By key and device. */
  private final Map<List<String>, List<StatusView.AgentView>> approvers = new HashMap<>();

  /** The people and machines whose card cannot be used now. */
  private final Set<String> unusable = new HashSet<>();

  private final Map<String, KeyQuorums> quorums = new HashMap<>();
  private final Map<String, Margin> margins = new HashMap<>();
  private final Map<String, Optional<Loss>> losses = new HashMap<>();

  /** The reason why a key will never sign again. */
  public enum Loss {
    SHARES,
    APPROVERS
  }

  Shares(Ring ring, StatusView status, LocksView locks) {
    this(TokensAndBackups.of(ring), status, locks);
  }

  public Shares(TokensAndBackups tokensAndBackups, StatusView status, LocksView locks) {
    this.tokensAndBackups = tokensAndBackups;
    this.ring = tokensAndBackups.ring();
    this.roster = Roster.of(ring.configuration());
    this.status = status;
    status.devices().forEach(device -> devices.put(device.name(), device));
    locks.shares().forEach(lock -> this.locks.put(List.of(lock.key(), lock.device()), lock));
    for (StatusView.AgentView agent : status.agents()) {
      for (String key : agent.keys()) {
        approvers.computeIfAbsent(List.of(key, agent.device()), k -> new ArrayList<>()).add(agent);
      }
      unusable.add(agent.name());
    }
    status.agents().stream()
        .filter(agent -> agent.state().equals(UP))
        .forEach(agent -> unusable.remove(agent.name()));
  }

  public Ring ring() {
    return ring;
  }

  public TokensAndBackups tokensAndBackups() {
    return tokensAndBackups;
  }

  /** Returns true if a device would not have its shares after a restart. */
  public boolean losesSharesOnRestart(String device) {
    return tokensAndBackups.devicesWithFailedToken().contains(device)
        || reports(device, DeviceCondition.SHARE_NOT_STORED);
  }

  public StatusView status() {
    return status;
  }

  /** Returns the keys that are not deleted. */
  public List<Ring.KeySet> keys() {
    return ring.keys().stream().filter(key -> !key.deleted()).toList();
  }

  /** Returns the keys that are neither deleted nor lost. */
  public List<Ring.KeySet> living() {
    return keys().stream().filter(key -> loss(key).isEmpty()).toList();
  }

  public List<Ring.KeySet> livingAt(String device) {
    return living().stream().filter(key -> key.indexOf(device).isPresent()).toList();
  }

  /** Returns a key's unrevoked devices. */
  public List<String> holders(Ring.KeySet key) {
    return roster.devices(key.record());
  }

  public List<String> holders(Ring.KeySet key, Predicate<Share> state) {
    return holders(key).stream().filter(device -> state.test(of(key, device))).toList();
  }

  public Optional<LocksView.Share> lock(Ring.KeySet key, String device) {
    return Optional.ofNullable(locks.get(List.of(key.name(), device)));
  }

  /** Returns true if a device raises the alarm for this condition. */
  public boolean reports(String device, DeviceCondition condition) {
    StatusView.DeviceView view = devices.get(device);
    return view != null
        && view.alarms().stream().anyMatch(alarm -> alarm.event().equals(condition.label()));
  }

  /** Returns the state of a device's share of a key. */
  public Share of(Ring.KeySet key, String device) {
    StatusView.DeviceView view = devices.get(device);
    if (view == null || !ANSWERING.contains(view.state())) {
      return Share.AWAY;
    }
    boolean absent = KeyEpochs.absent(ring, key.name()).contains(device);
    if (lock(key, device).filter(OpenShares::isLost).isPresent()) {
      return Share.LOCK_LOST;
    }
    if (view.keys().contains(label(key))) {
      return reports(device, DeviceCondition.RESTORE_UNCONFIRMED) && !isAdmin(key)
          ? Share.UNCONFIRMED
          : Share.USABLE;
    }
    if (reports(device, DeviceCondition.SHARE_MISSING)) {
      return awaitsRefresh(key, device) ? Share.BEHIND : Share.MISSING;
    }
    return absent ? Share.BEHIND : Share.CLOSED;
  }

  /**
   * Returns true if a restored device lacks a share that the next refresh gives it. The record that
   * lists a restore drops the continuity keys that a partly stale backup lacks.
   */
  private boolean awaitsRefresh(Ring.KeySet key, String device) {
    return reports(device, DeviceCondition.RESTORE_UNCONFIRMED)
        || (KeyEpochs.continuityKey(ring, key.name(), device).isEmpty()
            && ring.policy().custody().restores().stream()
                .anyMatch(one -> one.party().equals(device)));
  }

  private static String label(Ring.KeySet key) {
    return key.sharing(SigningMode.PARALLEL)
        .or(() -> key.sharing(SigningMode.SERIAL))
        .map(sharing -> key.name() + "/" + sharing.family().label())
        .orElseThrow();
  }

  public static boolean isAdmin(Ring.KeySet key) {
    return key.name().equals(RingRecord.SWA);
  }

  /** Returns the approvers of a key at a device that can be asked now. */
  public List<String> available(Ring.KeySet key, String device) {
    return approvers(key, device).stream()
        .filter(agent -> agent.state().equals(UP))
        .map(StatusView.AgentView::name)
        .toList();
  }

  /** Returns the unrevoked approvers of a key at a device. */
  public List<StatusView.AgentView> approvers(Ring.KeySet key, String device) {
    return approvers.getOrDefault(List.of(key.name(), device), List.of()).stream()
        .filter(agent -> !agent.state().equals("revoked"))
        .toList();
  }

  /** Returns how many available approvers a device has beyond its quorum, and its lock's. */
  public int spareApprovers(Ring.KeySet key, String device) {
    return quorums(key).spare(device);
  }

  /** Like {@link #spareApprovers}, if all nodes were up and all cards renewed. */
  public int spareOnRecord(Ring.KeySet key, String device) {
    return quorums(key).spareOnRecord(device);
  }

  public KeyQuorums quorums(Ring.KeySet key) {
    return quorums.computeIfAbsent(
        key.name(), name -> new KeyQuorums(this, roster, key, card -> !unusable.contains(card)));
  }

  /** Returns true if a closed lock has enough cards, but too few people hold them. */
  public boolean lacksPeople(Ring.KeySet key, String device) {
    return lock(key, device)
        .filter(lock -> lock.state().equals(LockState.LOCKED) && !OpenShares.isLost(lock))
        .filter(lock -> distinct(lock.agents(), "") < lock.need())
        .isPresent();
  }

  /**
   * Counts the different people behind some cards, without one person. A person and their role
   * count once.
   */
  public int distinct(List<String> names, String without) {
    return roster.distinct(
        names.stream().filter(name -> !name.equals(without)).toList(),
        holder -> !holder.name().equals(without));
  }

  List<Margin> margins() {
    return keys().stream().map(this::margin).toList();
  }

  public Margin margin(Ring.KeySet key) {
    return margins.computeIfAbsent(key.name(), name -> quorums(key).margin());
  }

  /**
   * Returns the devices with a usable share that no site's pause stops. The admin key is exempt.
   */
  public List<String> unpaused(Ring.KeySet key) {
    return holders(key, Share.USABLE::equals).stream()
        .filter(one -> isAdmin(key) || !reports(one, DeviceCondition.PAUSED))
        .toList();
  }

  /** Like {@link #margin}, without the devices that are paused at their sites. */
  Margin unpausedMargin(Ring.KeySet key) {
    List<String> devices = unpaused(key);
    return devices.equals(holders(key, Share.USABLE::equals))
        ? margin(key)
        : quorums(key).marginAt(devices);
  }

  /**
   * Returns why a key will never sign again; empty if it can. A device that is away, or whose
   * directory may still exist elsewhere, counts as having its share.
   */
  public Optional<Loss> loss(Ring.KeySet key) {
    return losses.computeIfAbsent(key.name(), name -> findLoss(key));
  }

  private Optional<Loss> findLoss(Ring.KeySet key) {
    int threshold = key.record().threshold();
    List<String> absent = KeyEpochs.absent(ring, key.name());
    List<String> remaining =
        holders(key).stream()
            .filter(device -> !absent.contains(device))
            .filter(device -> of(key, device) != Share.LOCK_LOST || isInBackup(key, device))
            .toList();
    if (remaining.size() < threshold) {
      return Optional.of(Loss.SHARES);
    }
    // Only the admin key, or a class at its device, adds approvers; and only with the key's
    // consent.
    boolean needsOwnApprovers = isAdmin(key) || ring.settings(key.name()).ownerConsent();
    long withQuorum =
        remaining.stream()
            .filter(device ->
                quorums(key).spareOnRecord(SampleRequest.IDEAL, device) >= 0
                    || hasClass(key, device))
            .count();
    return needsOwnApprovers && withQuorum < threshold
        ? Optional.of(Loss.APPROVERS)
        : Optional.empty();
  }

  private boolean hasClass(Ring.KeySet key, String device) {
    return ring.policy().classes().stream()
        .anyMatch(local -> local.device().equals(device) && local.keys().contains(key.name()));
  }

  /**
   * Returns true if a backup or standby in the record has a device's present share of a key, in a
   * form that opens.
   */
  public boolean isInBackup(Ring.KeySet key, String device) {
    return ring.policy().custody().copiesOf(device).stream()
        .filter(copy -> !RenewingBackups.follows(copy) || of(key, device) != Share.LOCK_LOST)
        .filter(copy -> !CopyState.of(ring, copy).state().equals(CopyState.STALE))
        .anyMatch(copy -> CopyState.usableKeys(ring, copy).contains(key));
  }

  /** Returns what follows for some keys, as a clause after a semicolon; or nothing. */
  public String effect(Collection<Ring.KeySet> keys) {
    List<String> stopped = named(keys, spare -> spare < 0);
    if (!stopped.isEmpty()) {
      return "; %s cannot sign".formatted(Wording.of("key", stopped));
    }
    List<String> tight = named(keys, spare -> spare == 0);
    return tight.isEmpty()
        ? ""
        : "; one more loss and %s cannot sign".formatted(Wording.of("key", tight));
  }

  public boolean stopsAny(Collection<Ring.KeySet> keys) {
    return keys.stream().anyMatch(key -> margin(key).spare() < 0);
  }

  private List<String> named(Collection<Ring.KeySet> keys, IntPredicate spare) {
    return keys.stream()
        .filter(key -> spare.test(unpausedMargin(key).spare()))
        .map(Ring.KeySet::name)
        .distinct()
        .toList();
  }

  /** Returns the devices whose share of a key is still locked to the approvers' earlier cards. */
  public List<String> lockedToEarlierCards(Ring.KeySet key) {
    return holders(key, state -> !state.isBroken()).stream()
        .flatMap(device -> lock(key, device).stream())
        .filter(lock -> lock.state().equals(LockState.LOCKED))
        .filter(lock -> !lock.problem().isEmpty() && cardsHaveChanged(lock))
        .map(LocksView.Share::device)
        .toList();
  }

  /**
   * Returns true if a lock differs from the one that the record asks for. A device lists only the
   * cards in force, so a lock that merely has a leaver's card looks current.
   */
  private boolean cardsHaveChanged(LocksView.Share lock) {
    Keepers wanted = Keepers.of(ring, lock.key(), lock.device());
    return lock.need() > 0
        && wanted.obstacle().isEmpty()
        && (lock.need() != wanted.need()
            || !Set.copyOf(lock.agents()).equals(Set.copyOf(wanted.names()))
            || ring.record().agents().stream()
                .anyMatch(one -> !wanted.names().contains(one.name())));
  }
}
