package io.countersign.device;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Checks that the shares in use would outlast a restart, by comparing their files with those that
 * were loaded. It decrypts nothing. Not thread-safe.
 */
final class StoredShares {
  /** The most keys that one call checks, which bounds the disk reads for a status report. */
  private static final int KEYS_AT_ONCE = 4;

  private final Optional<ShareFiles> files;
  private final ShareVault vault;
  private final ShareLocks locks;
  private int next;

  StoredShares(Optional<Path> folder, ShareVault vault, ShareLocks locks) {
    this.files = folder.map(ShareFiles::new);
    this.vault = vault;
    this.locks = locks;
  }

  /**
   * Returns true if the files of the next few keys are intact. Calls take the keys in turn, and
   * repeat a failed key until it passes.
   */
  boolean areIntact(List<Ring.KeySet> keys) {
    for (int left = Math.min(KEYS_AT_ONCE, keys.size()); left > 0; left--) {
      next %= keys.size();
      if (files.isPresent() && !isIntact(keys.get(next), files.get())) {
        return false;
      }
      next++;
    }
    return true;
  }

  private boolean isIntact(Ring.KeySet key, ShareFiles folder) {
    try {
      if (locks.governs(key.name())) {
        Optional<ShareLock> lock = locks.lock(key.name());
        if (lock.isPresent()) {
          lock.get().requireStored();
        }
        return true;
      }
      for (PublicRecord record : key.families().values()) {
        List<Octets> loaded =
            vault.held(record.keyId()).map(ShareVault.Held::files).orElse(List.of());
        for (int row = 0; row < loaded.size(); row++) {
          byte[] stored = folder.read(folder.path(key.name(), record, row));
          if (!Octets.of(stored).sha256().equals(loaded.get(row))) {
            return false;
          }
        }
      }
      return true;
    } catch (IOException | EvidenceException unreadable) {
      return false; // A rehearsal reports the cause.
    }
  }
}
