package io.countersign.agent.internal.folder;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.internal.io.FileAccess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A folder of JSON files that only its owner can access. Every change is durable when it returns.
 * Methods throw {@link UncheckedIOException} if the disk fails.
 */
public final class PrivateFolder {
  private final Path folder;

  private interface Io<T> {
    T run() throws IOException;
  }

  public PrivateFolder(Path folder) {
    this.folder = folder;
  }

  public boolean has(String file) {
    return Files.exists(folder.resolve(file));
  }

  /** Returns the sorted names of the files that end with a suffix. */
  public List<String> names(String suffix) {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    return io(() -> {
      try (Stream<Path> all = Files.list(folder)) {
        return all.map(file -> file.getFileName().toString())
            .filter(name -> name.endsWith(suffix))
            .sorted()
            .toList();
      }
    });
  }

  /** Reads the files that end with a suffix. */
  public <T> List<T> all(String suffix, Class<T> type) {
    return names(suffix).stream().flatMap(file -> read(file, type).stream()).toList();
  }

  /** Reads a file. A damaged one counts as missing, so that it does not stop the others. */
  public <T> Optional<T> read(String file, Class<T> type) {
    return io(() -> {
      try {
        return Optional.of(Json.read("file", Files.readAllBytes(folder.resolve(file)), type));
      } catch (NoSuchFileException | EvidenceException unusable) {
        return Optional.empty();
      }
    });
  }

  /** Creates or replaces a file atomically. */
  public void write(String file, Object value) {
    try {
      DurableFiles.replace(place(file), Json.write(value));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Renames a file atomically, replacing any file of the new name. */
  public void move(String from, String to) {
    try {
      DurableFiles.move(folder.resolve(from), folder.resolve(to));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the path of a file, and creates the folder if it is missing. */
  public Path place(String file) {
    return io(() -> {
      if (!Files.isDirectory(folder)) {
        Files.createDirectories(folder, FileAccess.privateDirectory(folder));
        DurableFiles.syncParent(folder);
      }
      return folder.resolve(file);
    });
  }

  /**
   * Overwrites and deletes a file, and what an interrupted write of it has left.
   *
   * @return false if the file did not exist
   */
  public boolean erase(String file) {
    overwrite(folder.resolve(file + ".new"));
    return overwrite(folder.resolve(file));
  }

  private static boolean overwrite(Path file) {
    return io(() -> DurableFiles.erase(file));
  }

  private static <T> T io(Io<T> action) {
    try {
      return action.run();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
