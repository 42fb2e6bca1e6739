package io.countersign.coordinator.internal.health;

import io.countersign.coordinator.LocksView;
import io.countersign.coordinator.internal.support.With;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.access.UnlockHint;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.internal.unlock.UnlockOffer;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.LockState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The devices' latest reports of their locked shares, with their offers, which cards verify.
 * Immutable.
 *
 * @param devices by device and key
 * @param records by device, the number of a configuration record that it had before it reported
 */
public record LockReports(Map<String, Map<String, LockState>> devices, Map<String, Long> records) {
  public static final LockReports NONE = new LockReports(Map.of(), Map.of());

  /** Returns the state of a share. */
  public Optional<LockState> of(String device, String key) {
    return Optional.ofNullable(keys(device).get(key));
  }

  /** Returns true if too few of a lock's cards are in force to open it. */
  public boolean isLost(String device, String key) {
    return of(device, key)
        .filter(lock -> lock.state().equals(LockState.LOCKED) && lock.agents().size() < lock.need())
        .isPresent();
  }

  /** Returns the devices whose report may be older than a record. */
  public Set<String> olderThan(long record) {
    return records.keySet().stream()
        .filter(device -> records.getOrDefault(device, record) < record)
        .collect(Collectors.toUnmodifiableSet());
  }

  /** Returns the next step for a device's locked share. */
  public String hint(Ring ring, String device, String key) {
    return of(device, key)
        .map(lock -> UnlockHint.of(ring, key, lock.agents(), lock.need()))
        .orElseGet(() -> UnlockHint.of(key));
  }

  private Map<String, LockState> keys(String device) {
    return devices.getOrDefault(device, Map.of());
  }

  /**
   * Returns the question for a device, if it may have a locked share. A share stays locked for a
   * while after the record has stopped saying so.
   *
   * @param recheck true to ask a device that had none: a restore can bring a lock back
   */
  public Optional<DeviceProtocol.AskLocks> question(String device, Ring ring, boolean recheck) {
    Custody custody = ring.policy().custody();
    boolean locks = custody.keys().stream().anyMatch(key -> custody.isLocked(key.name()));
    boolean unknown =
        Feature.CUSTODY.in(ring.formatVersion()) && (recheck || !devices.containsKey(device));
    if (!locks && !unknown && keys(device).isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new DeviceProtocol.AskLocks(
            keys(device).values().stream().map(LockState::offerId).toList()));
  }

  /**
   * Returns a copy with a device's new report.
   *
   * @param record the number of the record that the device had last reported
   */
  public LockReports with(String device, long record, DeviceProtocol.Locks reported, Ring ring) {
    Map<String, LockState> keys = new TreeMap<>();
    reported.keys().stream()
        .filter(lock ->
            ring.key(lock.key()).isPresent() && lock.offer().length() <= UnlockOffer.MAX_CHARS)
        .forEach(lock -> keys.put(lock.key(), completed(device, lock)));
    return new LockReports(With.entry(devices, device, keys), With.entry(records, device, record));
  }

  /** Fills in an offer that the device left out. Without it, the next question asks for it. */
  private LockState completed(String device, LockState lock) {
    if (!lock.offer().isEmpty()) {
      return lock;
    }
    Optional<LockState> known =
        of(device, lock.key()).filter(old -> old.offerId().equals(lock.offerId()));
    return new LockState(
        lock.key(),
        lock.state(),
        lock.need(),
        lock.agents(),
        known.map(LockState::offerId).orElse(Octets.EMPTY),
        known.map(LockState::offer).orElse(""),
        lock.problem());
  }

  /** Returns words that change whenever a request has to look at a device's locks again. */
  public List<String> summary(String device) {
    String reporter = device + " " + records.get(device);
    return keys(device).values().stream()
        .map(lock -> String.join(" ", reporter, lock.key(), lock.state(), lock.offerId().hex()))
        .toList();
  }

  /** Describes the shares of all keys that are locked, in the record or at a device. */
  public static LocksView view(Ring ring, Health health) {
    List<LocksView.Share> shares = new ArrayList<>();
    for (Ring.KeySet key : ring.keys()) {
      for (KeyRecord.Device holder : key.record().devices()) {
        String device = holder.name();
        Optional<LockState> lock = health.locks().of(device, key.name());
        if (key.deleted()
            || ring.revokes(device)
            || (lock.isEmpty() && !ring.policy().custody().isLocked(key.name()))) {
          continue;
        }
        shares.add(
            lock.filter(any -> !health.lost(device))
                .map(one ->
                    new LocksView.Share(
                        key.name(), device, one.state(), one.need(), one.agents(), one.problem()))
                .orElseGet(() ->
                    new LocksView.Share(key.name(), device, LocksView.DOWN, 0, List.of(), "")));
      }
    }
    return new LocksView(shares);
  }
}
