package io.countersign.device;

import io.countersign.device.internal.check.PauseFile;
import io.countersign.protocol.engine.VaultKey;
import io.countersign.protocol.engine.internal.token.TokenState;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The storage from which a running device reloads its shares when a key is added, deleted or
 * reshared. Thread-safe.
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

  /** Returns the share directory. A device without one takes no part in a resharing. */
  default Optional<Path> folder() {
    return Optional.empty();
  }

  /** Returns the file by which the site's operator pauses the device. The type is internal. */
  default Optional<PauseFile> pauseFile() {
    return Optional.empty();
  }

  /** Returns the last known state of the device's token, without waiting. The type is internal. */
  default Optional<TokenState> token() {
    return Optional.empty();
  }

  /** Has the device's token open the passphrase now, if there is a token. */
  default void requireToken() throws IOException {}

  /** Returns the directory for copies of certificates. A device without one keeps none. */
  default Optional<Path> copies() {
    return Optional.empty();
  }

  /**
   * Derives the key that encrypts new shares, as {@link ShareVault#sealingKey} does.
   *
   * @return the key, which the caller closes
   */
  default VaultKey sealingKey() throws IOException {
    throw new IOException("its share source cannot store shares");
  }

  /**
   * Derives the key that encrypts a share file, for a file that comes out of a lock.
   *
   * @return the key, which the caller closes
   */
  default VaultKey vaultKey(byte[] file) {
    throw new IllegalStateException("its share source has no passphrase");
  }
}
