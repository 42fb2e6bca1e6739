package io.countersign.device;

import io.countersign.protocol.thresholdrsa.PublicRecord;

/**
 * The storage from which a running device reloads its shares when a key is added or deleted.
 * Thread-safe.
 */
public interface ShareSource {
  /**
   * Loads all shares that the current configuration assigns to the device. Takes about a second.
   *
   * @return a vault with the same engine as the device's; the caller closes it
   * @throws io.countersign.protocol.engine.ShareFileException if the passphrase is wrong
   */
  ShareVault open();

  /**
   * Returns true if a share of the key is stored, even if the ring does not list the key yet.
   *
   * @param key name of the key set
   */
  boolean has(String key, PublicRecord record);
}
