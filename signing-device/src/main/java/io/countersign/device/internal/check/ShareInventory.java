package io.countersign.device.internal.check;

import io.countersign.protocol.thresholdrsa.KeyId;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import java.util.Optional;

/** Tells the checks which shares a device has, without giving access to them. */
@FunctionalInterface
public interface ShareInventory {

  /** Returns true if a verified share of the key is loaded and ready for signing. */
  boolean isUsable(KeyId keyId);

  /**
   * Returns true if the device's share of a key that is about to be added is on disk, where the
   * ceremony stored it after verifying it.
   *
   * @param key name of the key set
   */
  default boolean isStored(String key, PublicRecord record) {
    return false;
  }

  /** Returns the id of the restore that brought the shares back from a backup, if there was one. */
  default Optional<String> restoreId() {
    return Optional.empty();
  }
}
