package io.countersign.coordinator.internal.replication;

import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.internal.io.FileAccess;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Crash-safe operations on the replicated files and directories. They create only files that are
 * private to the node's user, and follow no symbolic link.
 */
final class FileTrees {
  private FileTrees() {}

  /** Returns the sorted names in a directory, or none if the path is not a directory. */
  static List<String> names(Path directory) throws IOException {
    if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files.map(file -> String.valueOf(file.getFileName())).sorted().toList();
    }
  }

  /** Returns a small file's content, or empty if it does not exist. */
  static Optional<byte[]> read(Path file) throws IOException {
    try {
      return Optional.of(Files.readAllBytes(file));
    } catch (NoSuchFileException absent) {
      return Optional.empty();
    }
  }

  /** Durably creates a directory and its missing parents. */
  static Path createDirectory(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      createDirectory(directory.toAbsolutePath().resolveSibling(""));
      Files.createDirectories(directory, FileAccess.privateDirectory(directory));
      DurableFiles.syncParent(directory);
    }
    return directory;
  }

  /** Durably appends to a file, which is created if needed. */
  static void append(Path file, byte[] bytes) throws IOException {
    createDirectory(file.resolveSibling(""));
    try (FileChannel out =
        FileChannel.open(
            file,
            Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND),
            FileAccess.privateFile(file))) {
      DurableFiles.writeAndSync(out, bytes);
    }
    DurableFiles.syncParent(file);
  }

  /**
   * Creates hard links to a file, or to all files below a directory. Does nothing if it is missing.
   */
  static void link(Path existing, Path name) throws IOException {
    if (Files.isRegularFile(existing, LinkOption.NOFOLLOW_LINKS)) {
      Files.createLink(
          createDirectory(name.resolveSibling("")).resolve(name.getFileName()), existing);
    }
    for (String child : names(existing)) {
      link(existing.resolve(child), name.resolve(child));
    }
  }

  /** Deletes a directory, if there is one. After a crash it is whole or gone. */
  static void delete(Path directory) throws IOException {
    Path renamed = directory.resolveSibling(directory.getFileName() + "-deleted");
    deleteInPlace(renamed);
    if (Files.exists(directory, LinkOption.NOFOLLOW_LINKS)) {
      DurableFiles.move(directory, renamed);
      deleteInPlace(renamed);
    }
  }

  private static void deleteInPlace(Path path) throws IOException {
    for (String child : names(path)) {
      deleteInPlace(path.resolve(child));
    }
    Files.deleteIfExists(path);
  }
}
