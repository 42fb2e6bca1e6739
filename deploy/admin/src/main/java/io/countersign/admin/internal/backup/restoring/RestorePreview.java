package io.countersign.admin.internal.backup.restoring;

import io.countersign.admin.AdminException;
import io.countersign.admin.internal.backup.Copies;
import io.countersign.admin.internal.backup.content.FormerProtection;
import io.countersign.admin.internal.backup.content.LockCheck;
import io.countersign.admin.internal.backup.content.ShareCheck;
import io.countersign.admin.internal.backup.format.Archive;
import io.countersign.admin.internal.backup.format.BackupFile;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.backup.CopyState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The result of decrypting and checking a backup in memory, so that a restore can warn or refuse
 * before it writes a secret or stops a node.
 *
 * @param key the backup's key, which the restore wipes
 * @param protection how the node protected its secrets, if the backup says so
 * @param damage the reason why a key share is unusable, if one is
 * @param doubt a warning if a lock file (the shares that only approvers can decrypt) differs from
 *     the one that this host last backed up. Either of the two may be the damaged one
 */
@SuppressWarnings("ArrayRecordComponent") // The key must be wipeable.
public record RestorePreview(
    BackupFile file,
    byte[] key,
    Optional<FormerProtection> protection,
    Optional<String> damage,
    Optional<String> doubt) {
  /** Decrypts a backup, and checks its key shares against the ring's record. Writes nothing. */
  public static RestorePreview of(RingFolder folder, Ring ring, BackupFile file, byte[] key)
      throws IOException {
    List<FormerProtection> protections = new ArrayList<>();
    ShareCheck shares = new ShareCheck();
    Archive.Visitor reader =
        (name, entry) -> {
          if (name.equals(FormerProtection.ENTRY) && protections.isEmpty()) {
            protections.add(FormerProtection.read(entry));
          } else {
            shares.entry(name, entry);
          }
        };
    try {
      file.open(key.clone(), content -> Archive.read(content, reader));
      List<String> changedLocks = new ArrayList<>();
      Optional<String> damage = damage(folder, ring, file, shares, changedLocks);
      Optional<String> doubt =
          Optional.of(String.join(", ", changedLocks))
              .filter(keys -> !keys.isEmpty())
              .map(keys ->
                  "the lock of %s in %s differs from the one that this host last backed up, so one of them is damaged: keep the other files until the key has signed"
                      .formatted(keys, file.path().getFileName()));
      return new RestorePreview(file, key, protections.stream().findFirst(), damage, doubt);
    } finally {
      shares.forget();
    }
  }

  /**
   * Returns the reason why a share is unusable, or empty if all are good.
   *
   * @param changedLocks receives the keys whose lock files differ from those last backed up
   */
  private static Optional<String> damage(
      RingFolder folder, Ring ring, BackupFile file, ShareCheck shares, List<String> changedLocks)
      throws IOException {
    List<Ring.KeySet> keys = CopyState.usableKeys(ring, Copies.entry(ring, file));
    try {
      for (Ring.KeySet key : keys) {
        LockCheck locks = new LockCheck(folder, file.header().party());
        if (shares
            .lock(key)
            .filter(lock -> !locks.isAsRemembered(key, Json.write(lock)))
            .isPresent()) {
          changedLocks.add(key.name());
        }
      }
      shares.require(file.header().party(), keys);
      return Optional.empty();
    } catch (AdminException | EvidenceException e) {
      return Optional.of(
          "a share in "
              + file.path().getFileName()
              + " is missing or damaged, or does not match the ring's record");
    }
  }

  /** Returns the files of the backup that the node's settings name as secrets. */
  List<String> secrets() {
    return protection.map(FormerProtection::secrets).orElse(List.of());
  }
}
