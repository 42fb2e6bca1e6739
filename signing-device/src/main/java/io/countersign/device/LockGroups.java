package io.countersign.device;

import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.access.UnlockHint;
import io.countersign.protocol.internal.unlock.Keepers;
import io.countersign.protocol.internal.unlock.UnlockGroup;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The group keys that a device's locks are to have under the current record. Making one takes
 * seconds, so it happens ahead of the opening that needs it. Holds no secret. Thread-safe.
 */
final class LockGroups {
  private final LockSetup setup;
  private final Map<String, Wanted> wanted = new ConcurrentHashMap<>();
  private final Map<String, UnlockGroup> made = new HashMap<>();

  private record Wanted(Octets record, Keepers keepers) {}

  LockGroups(LockSetup setup) {
    this.setup = setup;
  }

  /** Returns the cards that the current record names for a key. */
  Keepers keepers(String key) {
    Ring ring = setup.ring().snapshot();
    Wanted known = wanted.get(key);
    if (known == null || !known.record().equals(ring.hash())) {
      known = new Wanted(ring.hash(), Keepers.of(ring, key, setup.device()));
      wanted.put(key, known);
    }
    return known.keepers();
  }

  /** Returns a new group key if the key needs one and can have one. It may take seconds. */
  synchronized Optional<UnlockGroup> next(String key, Optional<ShareLock> lock) {
    Keepers keepers = keepers(key);
    if (setup.mode(key).equals(Custody.Storage.FILE)
        || keepers.obstacle().isPresent()
        || lock.filter(one -> one.file().group().keepers().equals(keepers)).isPresent()) {
      made.remove(key);
      return Optional.empty();
    }
    UnlockGroup group = made.get(key);
    if (group == null || !group.keepers().equals(keepers)) {
      group =
          UnlockGroup.deal(
              setup.ring(), setup.device(), key, keepers, setup.vault().engine(), setup.random());
      made.put(key, group);
    }
    return Optional.of(group);
  }

  /** Explains why a lock does not match the record's cards; empty if it does. */
  String difference(String key, Keepers present) {
    Keepers keepers = keepers(key);
    if (keepers.equals(present)) {
      return "";
    }
    List<String> left = present.namesAlsoIn(keepers);
    return keepers
        .obstacle()
        .map(why -> "the lock cannot follow the record: " + why)
        .orElse(
            "the lock is for earlier cards, of which %d are in force and %d needed: %s"
                .formatted(
                    left.size(),
                    present.need(),
                    UnlockHint.of(setup.ring(), key, left, present.need())));
  }
}
