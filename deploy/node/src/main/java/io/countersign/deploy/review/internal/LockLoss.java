package io.countersign.deploy.review.internal;

import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.KeyRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Locked shares that a change destroys. Only cards in force open a lock, and cards that are added
 * later do not.
 *
 * @param devices those whose lock nobody can open afterwards
 * @param losesKey true if too few shares remain to sign or to reshare
 */
public record LockLoss(String key, List<String> devices, boolean losesKey) {

  /** The cards that a device's lock was made for. */
  @FunctionalInterface
  public interface Locks {
    LockCards of(String key, String device, LockCards inForce);
  }

  /** Judges by the records alone, as if every lock had followed the earlier changes. */
  public static List<LockLoss> between(Configuration before, Configuration after) {
    return between(before, after, (key, device, inForce) -> inForce);
  }

  public static List<LockLoss> between(Configuration before, Configuration after, Locks locks) {
    List<LockLoss> losses = new ArrayList<>();
    List<KeyRecord> keys = after.keyRecords();
    for (int i = 0; i < keys.size(); i++) {
      KeyRecord key = keys.get(i);
      // A resharing, and a new admin key, come with new locks.
      if (before.policy().custody().isLocked(key.name())
          && !after.record().keys().get(i).deleted()
          && before.key(key.name()).equals(Optional.of(key))) {
        of(key, before, after, locks).ifPresent(losses::add);
      }
    }
    return losses;
  }

  private static Optional<LockLoss> of(
      KeyRecord key, Configuration before, Configuration after, Locks locks) {
    Map<String, LockCards> next = LockCards.of(after, key.name());
    List<String> stranded = new ArrayList<>();
    int openable = 0;
    int remaining = 0;
    for (Map.Entry<String, LockCards> device : LockCards.of(before, key.name()).entrySet()) {
      LockCards lock = locks.of(key.name(), device.getKey(), device.getValue());
      if (!lock.suffice(before)) {
        continue;
      }
      openable++;
      LockCards staying = next.get(device.getKey());
      if (staying != null && lock.within(staying).suffice(after)) {
        remaining++;
      } else if (staying != null) {
        stranded.add(device.getKey());
      }
    }
    boolean lost = openable >= key.threshold() && remaining < key.threshold();
    return stranded.isEmpty() && !lost
        ? Optional.empty()
        : Optional.of(new LockLoss(key.name(), stranded, lost));
  }

  Loss loss() {
    if (losesKey) {
      return Loss.ofKey(
          Loss.Kind.LOCKS,
          key,
          "too few of its locks could be opened, and no later card or backup helps");
    }
    String phrase =
        "lose the share of %s at %s".formatted(KeyNames.of(key), String.join(", ", devices));
    return new Loss(
        Loss.Kind.SHARE,
        List.of(key),
        phrase,
        "This will %s: too few of its lock's cards stay in force. 'countersign device replace' restores the key's margin."
            .formatted(phrase));
  }
}
