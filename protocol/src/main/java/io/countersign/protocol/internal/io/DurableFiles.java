package io.countersign.protocol.internal.io;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Set;

/**
 * Crash-safe writes of files that are private to their owner from the moment of creation.
 *
 * <p>Uses only the file system of the given path. Content is passed to the channel without a copy;
 * the caller wipes a secret array afterwards.
 */
public final class DurableFiles {
  private DurableFiles() {}

  /**
   * Creates a file of mode 0600 and syncs its content. Call {@link #syncParent} to make its name
   * durable too. A failed write may leave a partial file.
   *
   * @throws java.nio.file.FileAlreadyExistsException if the name is taken, even by a link
   */
  public static void create(Path file, byte[] content) throws IOException {
    try (FileChannel channel =
        FileChannel.open(
            file,
            Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
            FileAccess.privateFile(file))) {
      writeAndSync(channel, content);
    }
  }

  /**
   * Creates or replaces a file atomically and durably, with mode 0600. The temporary file is {@code
   * NAME.new}, so concurrent writers must hold a lock.
   */
  public static void replace(Path file, byte[] content) throws IOException {
    Path temporary = file.resolveSibling(file.getFileName() + ".new");
    Files.deleteIfExists(temporary);
    create(temporary, content);
    move(temporary, file);
  }

  /** Renames atomically, replacing a file at the target, and syncs the target's directory. */
  public static void move(Path from, Path to) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    syncParent(to);
  }

  /**
   * Overwrites a small file with zeros, and deletes it durably. It refuses a symbolic link.
   *
   * @return false if the file did not exist
   */
  public static boolean erase(Path file) throws IOException {
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
      writeAndSync(channel, new byte[Math.toIntExact(channel.size())]);
      Files.delete(file);
    } catch (NoSuchFileException gone) {
      return false;
    }
    syncParent(file);
    return true;
  }

  /** Writes all the content at the channel's position and syncs the file. */
  public static void writeAndSync(FileChannel channel, byte[] content) throws IOException {
    ByteBuffer remaining = ByteBuffer.wrap(content);
    while (remaining.hasRemaining()) {
      channel.write(remaining);
    }
    channel.force(true);
  }

  /** Syncs a directory, so that names created, renamed or deleted in it survive a crash. */
  public static void syncDirectory(Path directory) throws IOException {
    if (FileAccess.usesAcls(directory)) {
      return; // Java cannot open a directory on Windows.
    }
    try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  /** Syncs the directory that contains the path, if there is one. */
  public static void syncParent(Path path) throws IOException {
    Path parent = path.toAbsolutePath().getParent();
    if (parent != null) {
      syncDirectory(parent);
    }
  }
}
