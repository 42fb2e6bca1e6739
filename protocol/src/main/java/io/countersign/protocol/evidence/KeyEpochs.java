package io.countersign.protocol.evidence;

import io.countersign.protocol.thresholdrsa.KeyId;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The epochs of a ring's keys. Each resharing ends one epoch and starts another, with the same
 * public key and new shares. Epoch numbers rise, and may skip.
 */
public final class KeyEpochs {
  private KeyEpochs() {}

  /** Returns the epoch of a key's shares, which is 0 as first dealt. */
  public static int epoch(Ring.KeySet key) {
    return key.families().values().iterator().next().epoch();
  }

  /**
   * Returns the time of the record that started a key's current epoch.
   *
   * @throws IllegalArgumentException if the key was never in this ring
   */
  public static Instant since(Ring ring, Ring.KeySet key) {
    Long seconds = ring.view().past.keysReshared().get(key.modulus());
    return seconds == null ? ring.added(key) : Instant.ofEpochSecond(seconds);
  }

  /**
   * Returns true if RSA signers add offsets to their shares of this sharing, in place of its public
   * remainder. They do if a record of version 5 committed it, so the answer for a sharing never
   * changes.
   */
  public static boolean usesOffsets(Ring ring, PublicRecord sharing) {
    Integer from = ring.view().past.offsetsFrom().get(sharing.modulus());
    return from != null && sharing.epoch() >= from;
  }

  /** Returns the ended epochs of all keys, oldest first. Their shares must be destroyed. */
  public static List<Ring.KeySet> former(Ring ring) {
    return ring.view().past.formerEpochs();
  }

  /** Returns the ended epochs of one key, oldest first. */
  public static List<Ring.KeySet> former(Ring ring, Ring.KeySet key) {
    return former(ring).stream().filter(was -> was.modulus().equals(key.modulus())).toList();
  }

  /** Returns the key that has a sharing now, or else the key as it was when that sharing ended. */
  public static Optional<Ring.KeySet> withKeyId(Ring ring, KeyId id) {
    RingView view = ring.view();
    return Stream.of(view.keys.values(), view.past.formerEpochs(), view.replaced)
        .flatMap(keys -> keys.stream())
        .filter(key -> key.families().values().stream().anyMatch(one -> one.keyId().equals(id)))
        .findFirst();
  }

  /** Returns the devices of a key that did not acknowledge its current epoch, revoked or not. */
  public static List<String> absent(Ring ring, String key) {
    RingView view = ring.view();
    int at = List.copyOf(view.keys.keySet()).indexOf(key);
    List<String> receipts = at < 0 ? List.of() : view.record.keys().get(at).holders();
    return receipts.isEmpty()
        ? List.of()
        : List.copyOf(view.keys.values()).get(at).record().devices().stream()
            .filter(device -> receipts.get(device.index() - 1).isEmpty())
            .map(KeyRecord.Device::name)
            .toList();
  }

  /**
   * Returns the P-256 key with which a device must also sign in a key's next resharing, as a
   * SubjectPublicKeyInfo. It has one once it has acknowledged an epoch in a record of version 4.
   */
  public static Optional<Octets> continuityKey(Ring ring, String key, String device) {
    return ring.view().continuity.of(key, device);
  }

  /** Returns the sorted ids, in hex, of the current sharings of a party's undeleted keys. */
  public static List<String> keyIds(Ring ring, String party) {
    return ring.keysOf(party).stream()
        .flatMap(key -> key.record().families().values().stream())
        .sorted()
        .toList();
  }

  /** Returns true if the second entry is a later epoch of the first. It verifies nothing. */
  public static boolean isLater(RingRecord.KeyEntry was, RingRecord.KeyEntry is) {
    return !was.families().isEmpty()
        && !is.families().isEmpty()
        && is.families().get(0).modulus().equals(was.families().get(0).modulus())
        && is.families().get(0).epoch() > was.families().get(0).epoch();
  }

  static boolean isLater(Ring.KeySet was, Ring.KeySet is) {
    return is.modulus().equals(was.modulus()) && epoch(is) > epoch(was);
  }

  /** Returns true if a change starts a new epoch of any key. */
  static boolean anyLater(RingRecord last, RingRecord next) {
    for (int i = 0; i < Math.min(last.keys().size(), next.keys().size()); i++) {
      if (isLater(last.keys().get(i), next.keys().get(i))) {
        return true;
      }
    }
    return false;
  }
}
