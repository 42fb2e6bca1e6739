package io.countersign.admin.internal.key;

import io.countersign.admin.internal.change.ChangeResult;
import io.countersign.admin.internal.change.RingUpdater;
import io.countersign.admin.internal.policy.Changes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import java.io.IOException;
import java.util.List;

/** The deletion of a key, after which its devices destroy their shares. */
public final class KeyDeletion {
  private KeyDeletion() {}

  public static ChangeResult apply(RingUpdater updater, String name)
      throws IOException, InterruptedException {
    return updater.apply(
        ring -> Changes.deleteKey(ring, name),
        warning(updater.ring(), name),
        "key " + name + " is deleted");
  }

  /**
   * Returns the warning to confirm before deleting a key. It is empty if the key cannot be deleted,
   * since the change itself then reports why.
   */
  static List<String> warning(Ring ring, String name) {
    return name.equals(RingRecord.SWA) || ring.key(name).filter(key -> !key.deleted()).isEmpty()
        ? List.of()
        : List.of(
            "This deletes key %s of ring %s permanently: its devices destroy their shares, and it can never sign again."
                .formatted(name, ring.name()));
  }
}
