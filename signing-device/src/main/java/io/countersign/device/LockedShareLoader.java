package io.countersign.device;

import io.countersign.protocol.engine.ShareFileException;
import io.countersign.protocol.engine.ShareLabel;
import io.countersign.protocol.engine.ShareSealing;
import io.countersign.protocol.engine.VaultKey;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.KeyShare;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SecretInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The reader of the share files that a lock has released, which are still under the passphrase.
 *
 * <p>Secrets: the keys derived from the passphrase, until {@link #forget}. Thread-safe.
 */
final class LockedShareLoader {
  private final LockSetup setup;

  /** Guarded by itself. */
  private final List<VaultKey> vaultKeys = new ArrayList<>();

  LockedShareLoader(LockSetup setup) {
    this.setup = setup;
  }

  /** Opens the files of one sharing. The caller closes the share. */
  KeyShare load(Ring.KeySet key, PublicRecord record, Map<String, byte[]> files) {
    String serial = setup.identity().publicKey().serial();
    List<SecretInteger> rows = new ArrayList<>();
    try {
      Map<Integer, byte[]> byRow = new TreeMap<>();
      files.values().forEach(file -> byRow.put(ShareSealing.labelOf(file).row(), file));
      for (byte[] file : byRow.values()) {
        rows.add(unseal(file, ShareVault.label(record, serial, rows.size())));
      }
      return KeyShare.of(record, key.indexOf(setup.device()).orElseThrow(), rows);
    } catch (RuntimeException failed) {
      rows.forEach(SecretInteger::close);
      throw failed instanceof ShareFileException
          ? new CheckFailed("share", String.valueOf(failed.getMessage()))
          : failed;
    }
  }

  private SecretInteger unseal(byte[] file, ShareLabel label) {
    synchronized (vaultKeys) {
      for (VaultKey known : vaultKeys) {
        try {
          return known.open(file, label);
        } catch (ShareFileException.NotReadable ofAnotherVault) {
          // Try the next key.
        }
      }
      VaultKey key = setup.vault().keyOf(file, setup.shares());
      vaultKeys.add(key);
      return key.open(file, label);
    }
  }

  /** Erases the derived keys. */
  void forget() {
    synchronized (vaultKeys) {
      vaultKeys.forEach(VaultKey::close);
      vaultKeys.clear();
    }
  }
}
