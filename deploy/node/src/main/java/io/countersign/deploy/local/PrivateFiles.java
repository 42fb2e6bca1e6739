package io.countersign.deploy.local;

import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.internal.io.FileAccess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import org.jspecify.annotations.Nullable;

/** Creates directories with mode 0700 and files with mode 0600. */
public final class PrivateFiles {
  private PrivateFiles() {}

  /** Creates a directory and any missing parents. */
  public static Path folder(Path folder) throws IOException {
    return Files.createDirectories(folder, FileAccess.privateDirectory(folder));
  }

  /** Creates a uniquely named directory in {@code parent}. */
  public static Path temporary(Path parent, String prefix) throws IOException {
    return Files.createTempDirectory(parent, prefix, FileAccess.privateDirectory(parent));
  }

  /**
   * Writes a new file and syncs it.
   *
   * @throws java.nio.file.FileAlreadyExistsException if the file exists
   */
  public static void create(Path file, byte[] content) throws IOException {
    DurableFiles.create(file, content);
  }

  public static void create(Path file, String text) throws IOException {
    create(file, text.getBytes(StandardCharsets.UTF_8));
  }

  /** Replaces a file atomically and durably. Concurrent callers must hold a lock. */
  public static void replace(Path file, String text) throws IOException {
    DurableFiles.replace(file, text.getBytes(StandardCharsets.UTF_8));
  }

  /** Renames a file or directory atomically and durably. */
  public static void move(Path from, Path to) throws IOException {
    DurableFiles.move(from, to);
  }

  /** Syncs a directory, so that changes to its entries survive a crash. */
  public static void sync(Path folder) throws IOException {
    DurableFiles.syncDirectory(folder);
  }

  /**
   * Deletes a directory tree without following links. Tolerates concurrent deletion by another
   * process.
   */
  public static void deleteTree(Path folder) throws IOException {
    if (!Files.exists(folder)) {
      return;
    }
    Files.walkFileTree(
        folder,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            Files.deleteIfExists(file);
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException failure)
              throws IOException {
            if (failure instanceof NoSuchFileException) {
              return FileVisitResult.CONTINUE;
            }
            throw failure;
          }

          @Override
          public FileVisitResult postVisitDirectory(Path visited, @Nullable IOException failure)
              throws IOException {
            if (failure != null && !(failure instanceof NoSuchFileException)) {
              throw failure;
            }
            Files.deleteIfExists(visited);
            return FileVisitResult.CONTINUE;
          }
        });
  }
}
