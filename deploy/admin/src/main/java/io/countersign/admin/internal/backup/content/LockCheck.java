package io.countersign.admin.internal.backup.content;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.internal.unlock.LockFile;
import io.countersign.protocol.internal.unlock.SealedBox;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Detects damage in a device's lock files, so that a damaged one is not backed up. A {@link
 * LockFile} holds key shares that only approvers' cards can decrypt, so the shares themselves
 * cannot be checked.
 *
 * <p>Instead, this class checks the file's public parts, and stores a digest of each ciphertext on
 * this host. A device uses a new random value (a capsule or an ephemeral key) whenever it encrypts.
 * So if a ciphertext has changed and its random value has not, the file is damaged.
 */
public final class LockCheck {
  private static final String ZERO_BLOCK = "00".repeat(16);
  private static final int ID_DIGITS = 8;

  private final String device;
  private final Path file;

  /** The digests from earlier runs: for each random value, that of its ciphertext. */
  private final Map<String, String> remembered = new HashMap<>();

  /** The same for the files that this instance has checked. */
  private final Map<String, String> current = new HashMap<>();

  public LockCheck(RingFolder folder, String device) throws IOException {
    this.device = device;
    this.file = file(folder, device);
    if (Files.exists(file)) {
      Files.readAllLines(file, StandardCharsets.ISO_8859_1).stream()
          .map(line -> line.split(" ", -1))
          .filter(pair -> pair.length == 2)
          .forEach(pair -> remembered.put(pair[0], pair[1]));
    }
  }

  private static Path file(RingFolder folder, String device) {
    return folder.path().resolve("backup-locks-" + device);
  }

  /** Deletes a restored device's digests, which may be those of damaged bytes. */
  public static void forget(RingFolder folder, String device) throws IOException {
    Files.deleteIfExists(file(folder, device));
  }

  /**
   * Returns false if a ciphertext differs from its remembered digest.
   *
   * @throws AdminException if the file is malformed
   */
  public boolean isAsRemembered(Ring.KeySet key, byte[] content) {
    requireForm(key, content);
    return current.entrySet().stream()
        .allMatch(entry ->
            remembered.getOrDefault(entry.getKey(), entry.getValue()).equals(entry.getValue()));
  }

  /** Throws an {@link AdminException} if the content of a key's lock file is damaged. */
  public void require(Ring.KeySet key, byte[] content) {
    if (!isAsRemembered(key, content)) {
      throw damaged(key, "it has changed without being opened");
    }
  }

  /** Checks all that can be checked without decrypting, and collects the file's digests. */
  private void requireForm(Ring.KeySet key, byte[] content) {
    try {
      LockFile lock = LockFile.read(content);
      lock.capsule().verify(lock.group().modulus(), lock.group().label(lock.counter()));
      requireNotBlank(lock.blob());
      requireNotBlank(lock.local());
      lock.group().shares().forEach(LockCheck::requireBox);
      addDigest(
          lock.capsule().value(), List.of(lock.group(), lock.local(), lock.lockKey(), lock.blob()));
      key.families().values().forEach(sharing -> requireShare(lock, sharing));
    } catch (EvidenceException | CheckFailed | IllegalArgumentException e) {
      throw damaged(key, Causes.of(e));
    }
  }

  private AdminException damaged(Ring.KeySet key, String why) {
    return new AdminException(
        Reason.INTEGRITY,
        "the lock file of key %s at %s is damaged (%s), so no backup is written: a device that has run since before the damage rewrites the file at its next unlocking; otherwise restore the earlier backup with 'countersign backup restore', before any refresh"
            .formatted(key.name(), device, why));
  }

  /**
   * Checks that the lock has all files of a share, or none. A share may be stored outside the lock,
   * so {@link ShareCheck} reports one that is missing altogether.
   */
  private void requireShare(LockFile lock, PublicRecord sharing) {
    String ending = "-" + sharing.keyId().toString().substring(0, ID_DIGITS) + ".share";
    Map<String, SealedBox> shareFiles = lock.without(name -> !name.endsWith(ending)).files();
    check(
        shareFiles.isEmpty() || shareFiles.size() >= sharing.phf().size(),
        "a part of the share is missing");
    shareFiles.forEach((name, box) -> {
      requireBox(box);
      addDigest(box.ephemeral(), List.of(name, box.sealed()));
    });
  }

  private static void requireBox(SealedBox box) {
    requireNotBlank(box.sealed());
    // Encrypting to the one-time key fails unless it is a point of the curve.
    var _ = SealedBox.seal(box.ephemeral(), Octets.EMPTY, new byte[1]);
  }

  /** Throws if a ciphertext is too short or has a run of zeros, as a damaged disk leaves it. */
  private static void requireNotBlank(Octets bytes) {
    String hex = bytes.hex();
    check(hex.length() > ZERO_BLOCK.length() && !hex.contains(ZERO_BLOCK), "a part is blank");
  }

  private void addDigest(Octets randomValue, List<Object> parts) {
    current.put(randomValue.sha256().hex(), Octets.of(Json.write(parts)).sha256().hex());
  }

  private static void check(boolean holds, String problem) {
    if (!holds) {
      throw new CheckFailed("share:lock", problem);
    }
  }

  /** Stores the digests, once all of the device's locks have passed. */
  public void remember() {
    if (remembered.keySet().containsAll(current.keySet())) {
      return;
    }
    try {
      PrivateFiles.replace(
          file,
          current.entrySet().stream()
              .map(entry -> entry.getKey() + " " + entry.getValue() + "\n")
              .collect(Collectors.joining()));
    } catch (IOException fullOrReadOnly) {
      // A failing disk must not prevent a backup to another one.
    }
  }
}
