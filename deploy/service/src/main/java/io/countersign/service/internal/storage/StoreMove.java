package io.countersign.service.internal.storage;

import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.log.LogEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The move of an embedded store to PostgreSQL. It needs no key, overwrites and deletes nothing, and
 * can be repeated after a crash at any point.
 */
public final class StoreMove {
  private StoreMove() {}

  /**
   * Copies a folder's rows, reads them back, and renames the folder so that no service uses it
   * again. Does nothing if the folder is absent or has no rows.
   *
   * @param log returns once the entry is synced
   * @throws StorageException if the target is no database, or has other rows of the domain
   */
  public static void run(Path folder, Storage target, Consumer<LogEntry> log) {
    run(folder, Storage::files, target, log);
  }

  /** Does the same for a folder that is opened in another way. */
  public static void run(
      Path folder, Function<Path, Storage> open, Storage target, Consumer<LogEntry> log) {
    if (!(target instanceof PostgresStorage database)) {
      throw new StorageException(
          "service.keys.move-store needs a database: set service.database in node.conf", null);
    }
    if (Files.notExists(folder)) {
      return;
    }
    try (Storage files = open.apply(folder)) {
      List<Storage.Row> rows = files.list("");
      if (rows.isEmpty()) {
        return;
      }
      Map<String, Object> body = Map.of("rows", (long) rows.size());
      log.accept(LogEntry.of("store-moving", body));
      database.fillIfEmpty(rows);
      if (!Set.copyOf(database.list("")).equals(Set.copyOf(rows))) {
        throw new StorageException(
            "the database has other rows of this domain than the embedded store, and both are"
                + " kept: name a database without this domain in service.database",
            null);
      }
      log.accept(LogEntry.of("store-moved", body));
      setAside(folder);
    }
  }

  private static void setAside(Path folder) {
    String name = folder.getFileName() + ".moved";
    Path aside = folder.resolveSibling(name);
    for (int number = 2; Files.exists(aside); number++) {
      aside = folder.resolveSibling(name + "-" + number);
    }
    try {
      Files.move(folder, aside, StandardCopyOption.ATOMIC_MOVE);
      DurableFiles.syncParent(aside);
    } catch (IOException e) {
      throw new StorageException(
          "cannot rename the copied store (%s): check its permissions, and unseal again"
              .formatted(e),
          e);
    }
  }
}
