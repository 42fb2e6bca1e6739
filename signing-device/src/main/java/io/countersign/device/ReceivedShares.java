package io.countersign.device;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.thresholdrsa.KeyId;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The admin key's share files that a resharing has just delivered, kept in memory to sign the
 * automatic record that revokes a leaving device. The new epoch signs that record, and fewer than t
 * of its devices may have opened their locks for the order: a signer may be the one that leaves,
 * and a new device has had no answers.
 *
 * <p>The files are sealed under the passphrase. Each is dropped once no device is leaving, or after
 * an hour. Not thread-safe.
 */
final class ReceivedShares {
  private final Map<String, byte[]> files = new HashMap<>();
  private final Map<String, OrderHold> holds = new HashMap<>();

  void add(Map<String, byte[]> received, Instant now) {
    files.putAll(received);
    received.keySet().forEach(name -> holds.put(name, OrderHold.ofDeparture().start(now)));
  }

  /** Drops the files whose hold is over, and those that the lock no longer stores. */
  void expire(Ring ring, Instant now, Set<String> stored) {
    holds.keySet().retainAll(stored);
    holds.values().removeIf(hold -> hold.isOver(ring, now));
    files.keySet().retainAll(holds.keySet());
  }

  /** Returns the files of a sharing; empty if they are not kept. */
  Map<String, byte[]> of(KeyId keyId) {
    Predicate<String> names = LockFolder.of(keyId.toString());
    Map<String, byte[]> found = new HashMap<>(files);
    found.keySet().removeIf(names.negate());
    return found;
  }

  /** Returns true if a share of the current epoch is kept. Before its commit it cannot sign. */
  boolean canSign(Ring ring) {
    return ring.key(RingRecord.SWA).stream()
        .flatMap(key -> key.families().values().stream())
        .anyMatch(sharing -> !of(sharing.keyId()).isEmpty());
  }

  void clear() {
    files.clear();
    holds.clear();
  }
}
