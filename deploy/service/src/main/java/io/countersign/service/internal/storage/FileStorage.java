package io.countersign.service.internal.storage;

import io.countersign.deploy.local.ProcessLock;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.internal.io.FileAccess;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * One file for each row, replaced atomically. Either all rows are also kept in memory, or files
 * have the names of their rows and are read on demand.
 */
final class FileStorage implements Storage {
  private static final int FORMAT = 1;
  private static final String SUFFIX = ".row";

  /** A process cannot wait for a file lock that it holds itself. */
  private static final Object WRITERS = new Object();

  enum Use {
    CACHED,
    ON_DEMAND,
    BESIDE_OWNER
  }

  record RowFile(int v, String name, long version, Octets value) {}

  private final Path folder;
  private final boolean cached;
  private final Optional<ProcessLock> lock;
  private volatile boolean closed;
  private final NavigableMap<String, Row> rows = new ConcurrentSkipListMap<>();

  FileStorage(Path folder, Use use) {
    this.cached = use == Use.CACHED;
    this.folder = folder;
    try {
      Files.createDirectories(folder, FileAccess.privateDirectory(folder));
      DurableFiles.syncParent(folder);
      lock =
          use == Use.BESIDE_OWNER
              ? Optional.empty()
              : Optional.of(
                  ProcessLock.tryAcquire(folder.resolve("lock")).orElseThrow(this::inUse));
    } catch (IOException e) {
      throw failure(e);
    }
    try {
      load();
    } catch (StorageException e) {
      close();
      throw e;
    }
  }

  private void load() {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, "*" + SUFFIX)) {
      if (!cached) {
        return;
      }
      for (Path file : files) {
        Row row = read(file);
        rows.put(row.name(), row);
      }
    } catch (IOException e) {
      throw failure(e);
    }
  }

  private Row read(Path file) throws IOException {
    String reason;
    try {
      if (Files.size(file) > 2L * MAX_VALUE) {
        reason = "it is too large";
      } else {
        byte[] bytes = Files.readAllBytes(file);
        Json.version("store", bytes, FORMAT);
        RowFile stored = Json.read("store", bytes, RowFile.class);
        if (file.equals(fileOf(stored.name())) && stored.version() > 0) {
          return new Row(stored.name(), stored.version(), stored.value());
        }
        reason = "it holds another row";
      }
    } catch (EvidenceException e) {
      reason = String.valueOf(e.getMessage());
    }
    throw new StorageException(
        "cannot read %s (%s): restore the file from a backup".formatted(file, reason), null);
  }

  @Override
  public Optional<Row> get(String name) {
    return cached ? Optional.ofNullable(rows.get(name)) : stored(fileOf(name));
  }

  private Optional<Row> stored(Path file) {
    try {
      return Optional.of(read(file));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (IOException e) {
      throw failure(e);
    }
  }

  @Override
  public List<Row> list(String prefix) {
    if (!cached) {
      try (Stream<Path> files = Files.list(folder)) {
        return files
            .filter(file ->
                file.getFileName().toString().startsWith(prefix)
                    && file.toString().endsWith(SUFFIX))
            .flatMap(file -> stored(file).stream())
            .sorted(Comparator.comparing(Row::name))
            .toList();
      } catch (IOException e) {
        throw failure(e);
      }
    }
    return rows.tailMap(prefix).values().stream()
        .takeWhile(row -> row.name().startsWith(prefix))
        .toList();
  }

  @Override
  public synchronized boolean put(String name, long expected, byte[] value) {
    StorageException.requireFits(name, value);
    return exclusively(() -> write(name, expected, value));
  }

  /** Keeps other processes from writing between the comparison of a version and the change. */
  private boolean exclusively(BooleanSupplier change) {
    if (cached) {
      return change.getAsBoolean();
    }
    synchronized (WRITERS) {
      try {
        ProcessLock writing = ProcessLock.acquire(folder.resolve("write.lock"), () -> {});
        try (writing) {
          return change.getAsBoolean();
        }
      } catch (IOException e) {
        throw failure(e);
      }
    }
  }

  private boolean write(String name, long expected, byte[] value) {
    if (versionOf(name) != expected) {
      return false;
    }
    Row row = new Row(name, expected + 1, Octets.of(value));
    try {
      DurableFiles.replace(
          fileOf(name), Json.write(new RowFile(FORMAT, name, row.version(), row.value())));
    } catch (IOException e) {
      throw failure(e);
    }
    if (cached) {
      rows.put(name, row);
    }
    return true;
  }

  @Override
  public synchronized boolean delete(String name, long expected) {
    return exclusively(() -> remove(name, expected));
  }

  private boolean remove(String name, long expected) {
    if (expected == 0 || versionOf(name) != expected) {
      return false;
    }
    try {
      Files.deleteIfExists(fileOf(name));
      DurableFiles.syncDirectory(folder);
    } catch (IOException e) {
      throw failure(e);
    }
    rows.remove(name);
    return true;
  }

  private long versionOf(String name) {
    if (closed) {
      throw new StorageException("the store in " + folder + " is closed", null);
    }
    return get(name).map(Row::version).orElse(0L);
  }

  private Path fileOf(String name) {
    if (!cached) {
      if (!name.matches("[a-z0-9-]{1,200}")) {
        throw new IllegalArgumentException("a row's name is not fit for a file");
      }
      return folder.resolve(name + SUFFIX);
    }
    return folder.resolve(Octets.of(name.getBytes(StandardCharsets.UTF_8)).sha256().hex() + SUFFIX);
  }

  @Override
  public boolean shared() {
    return false;
  }

  @Override
  public synchronized void close() {
    closed = true;
    try {
      if (lock.isPresent()) {
        lock.get().close();
      }
    } catch (IOException e) {
      throw failure(e);
    }
  }

  private StorageException inUse() {
    return new StorageException(
        "another service uses " + folder + ": stop it, or let both use a PostgreSQL database",
        null);
  }

  private StorageException failure(IOException cause) {
    return new StorageException(
        "cannot use the store in %s (%s): check its permissions and the free space"
            .formatted(folder, cause),
        cause);
  }
}
