package io.countersign.protocol.evidence;

import io.countersign.protocol.evidence.internal.custody.ContinuityKeys;
import io.countersign.protocol.evidence.internal.custody.HotStandbys;
import io.countersign.protocol.evidence.internal.custody.RenewingBackups;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The {@link ContinuityKeys} in force. A device keeps its key through an epoch that it misses, and
 * loses it with its place among the key's holders. A restore from a backup of an earlier epoch
 * drops it too, because that backup lacks it. A hot standby takes over only with the present keys.
 */
record Continuity(Map<Holding, Octets> keys) {
  static final Continuity NONE = new Continuity(Map.of());

  record Holding(String key, String device) {}

  Optional<Octets> of(String key, String device) {
    return Optional.ofNullable(keys.get(new Holding(key, device)));
  }

  /** Returns the keys after a record. Most records change none, and then share this object. */
  Continuity next(RingView before, RingView now) {
    if (now.record.keys().equals(before.record.keys())
        && now.policy.custody().restores().equals(before.policy.custody().restores())) {
      return this;
    }
    Map<Holding, Octets> next = new HashMap<>(keys);
    next.keySet().removeIf(holding -> !isKept(holding, before, now));
    List<Ring.KeySet> sets = List.copyOf(now.keys.values());
    for (int i = 0; i < Math.min(sets.size(), before.record.keys().size()); i++) {
      RingRecord.KeyEntry entry = now.record.keys().get(i);
      if (KeyEpochs.isLater(before.record.keys().get(i), entry)) {
        KeyRecord key = sets.get(i).record();
        for (KeyRecord.Device device : key.devices()) {
          ContinuityKeys.namedIn(Octets.ofHex(entry.holders().get(device.index() - 1)))
              .ifPresent(named -> next.put(new Holding(key.name(), device.name()), named));
        }
      }
    }
    return next.equals(keys) ? this : new Continuity(next);
  }

  private static boolean isKept(Holding holding, RingView before, RingView now) {
    Ring.KeySet was = before.keys.get(holding.key());
    Ring.KeySet is = now.keys.get(holding.key());
    if (was == null
        || is == null
        || is.deleted()
        || !is.modulus().equals(was.modulus())
        || is.indexOf(holding.device()).isEmpty()) {
      return false;
    }
    Custody custody = before.policy.custody();
    return now.policy.custody().restores().stream()
        .skip(custody.restores().size())
        .filter(restore -> restore.party().equals(holding.device()))
        .allMatch(restore -> bringsPresentShare(restore, before, was));
  }

  private static boolean bringsPresentShare(
      Custody.Restore restore, RingView ring, Ring.KeySet key) {
    return ring.policy.custody().copy(restore.copy()).stream()
        .filter(copy -> !HotStandbys.isHot(copy))
        .allMatch(copy ->
            RenewingBackups.renews(copy)
                ? restore
                    .id()
                    .startsWith(RenewingBackups.restorePrefix(new Ring(ring), restore.party()))
                : copy.keyIds().containsAll(key.record().families().values()));
  }
}
