package io.countersign.device;

import io.countersign.protocol.engine.ShareFileException;
import io.countersign.protocol.engine.ShareSealing;
import io.countersign.protocol.evidence.internal.LocalizedNames;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.Set;
import java.util.UUID;

/**
 * File access for a share vault. Files are named {@code KEY-FAMILY-ROW-ID.share}, have mode 0600
 * and are written once. ID is a prefix of the key id, because a key name can be reused. The
 * contents are encrypted, so this class handles no secret.
 */
final class ShareFiles {
  private static final Set<PosixFilePermission> OWNER =
      EnumSet.of(
          PosixFilePermission.OWNER_READ,
          PosixFilePermission.OWNER_WRITE,
          PosixFilePermission.OWNER_EXECUTE);

  /** File size limit, far above the size of an encrypted 4096-bit share. */
  private static final long BYTES_MAX = 16 * 1024;

  private static final int ID_DIGITS = 8;

  private final Path folder;

  ShareFiles(Path folder) {
    this.folder = folder;
  }

  /**
   * @param key name of the key set
   */
  Path path(String key, PublicRecord record, int row) {
    String id = record.keyId().toString().substring(0, ID_DIGITS);
    return LocalizedNames.resolve(
        folder,
        key + "-" + record.family().label() + "-",
        Integer.toString(row),
        "-" + id + ".share");
  }

  /**
   * Overwrites and deletes all share files of a deleted key. The storage medium may keep copies,
   * which only the vault's passphrase protects. A file with the same name but another key id is
   * kept.
   *
   * @throws IOException naming the file that remains
   */
  void destroy(String key, PublicRecord record) throws IOException {
    for (int row = 0; row < record.phf().size(); row++) {
      Path file = path(key, record, row);
      if (Files.exists(file, LinkOption.NOFOLLOW_LINKS) && !isOfAnother(file, record)) {
        if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
          overwrite(file);
        }
        Files.delete(file);
        DurableFiles.syncDirectory(folder);
      }
    }
  }

  /**
   * Returns true if the file's label names another key. File names contain only a prefix of the id.
   */
  private static boolean isOfAnother(Path file, PublicRecord record) throws IOException {
    if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS) || Files.size(file) > BYTES_MAX) {
      return false;
    }
    try {
      String keyId = ShareSealing.labelOf(Files.readAllBytes(file)).keyId();
      return !keyId.equals(record.keyId().toString());
    } catch (ShareFileException e) {
      return false; // Includes a file that a crash left half overwritten.
    }
  }

  private static void overwrite(Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      DurableFiles.writeAndSync(channel, new byte[(int) Math.min(channel.size(), BYTES_MAX)]);
    }
  }

  /** Creates the directory durably with mode 0700, unless it exists. */
  void createFolder() throws IOException {
    if (!Files.isDirectory(folder)) {
      Files.createDirectory(folder, DurableFiles.PRIVATE_DIRECTORY);
      DurableFiles.syncDirectory(folder.resolve(".."));
    }
  }

  /**
   * Checks that the file does not exist.
   *
   * @throws FileAlreadyExistsException if it does
   */
  void requireAbsent(Path file) throws IOException {
    if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
      throw new FileAlreadyExistsException(
          file.toString(), null, "share files are written once: choose an empty directory");
    }
  }

  /** Writes a new file atomically and durably. Fails if the file exists. */
  void write(Path file, byte[] sealed) throws IOException {
    Path temporary = folder.resolve(".share-" + UUID.randomUUID());
    try {
      DurableFiles.create(temporary, sealed);
      Files.createLink(file, temporary);
    } finally {
      Files.deleteIfExists(temporary);
    }
    DurableFiles.syncDirectory(folder);
  }

  /**
   * Reads an encrypted share.
   *
   * @throws java.nio.file.NoSuchFileException if it is missing
   * @throws IOException if it is a symbolic link, too large, or accessible to other users
   */
  byte[] read(Path file) throws IOException {
    if (Files.isSymbolicLink(file)) {
      throw new IOException(
          "it is a link: put the file itself there, because erasing does not follow links");
    }
    Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(file);
    if (!OWNER.containsAll(permissions)) {
      throw new IOException(
          "others may use it (mode "
              + PosixFilePermissions.toString(permissions)
              + ", want rw-------): chmod 600 the file and find out who read it");
    }
    long size = Files.size(file);
    if (size > BYTES_MAX) {
      throw new IOException("it has " + size + " bytes, at most " + BYTES_MAX);
    }
    return Files.readAllBytes(file);
  }
}
