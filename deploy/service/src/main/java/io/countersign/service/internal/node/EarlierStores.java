package io.countersign.service.internal.node;

import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.service.internal.assessment.StoreFacts;
import io.countersign.service.internal.keys.KeyServer;
import io.countersign.service.internal.link.Catalogue;
import io.countersign.service.internal.storage.Storage;
import io.countersign.service.internal.storage.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The other stores that a domain has had. One that is put into the service's directory is merged at
 * the next unsealing. The store notes which are wanted, in rows that are no secret and are written
 * before its first key.
 */
public final class EarlierStores {

  /** The file in which a restore names the backup that the store is from. */
  private static final String RESTORED = "store-restored";

  private static final Logger LOG = LoggerFactory.getLogger(EarlierStores.class);
  private static final String WANTED = "earlier/wanted/";
  private static final String MERGED = "earlier/merged/";
  private static final String INCOMPLETE = "earlier/incomplete/";

  /** A directory that was dealt with gets a name with a dot. */
  private static final Pattern NAME = Pattern.compile("[\\w-]{1,100}");

  private final Path folder;
  private final Storage storage;
  private final Function<Path, Storage> open;

  EarlierStores(Path folder, Storage storage, Function<Path, Storage> open) {
    this.folder = folder;
    this.storage = storage;
    this.open = open;
  }

  /**
   * Tells a restored service where its store is from. A note that the backup had in it is about an
   * older one, and stays.
   */
  public static void restored(Path folder, String copy) throws IOException {
    if (Files.notExists(folder.resolve(RESTORED))) {
      StoreOnly.write(folder.resolve(RESTORED), List.of(copy));
    }
  }

  /** Notes that a store is new or restored. Call it before the keys are opened. */
  void begin(Lineage lineage, int rootVersion) throws IOException {
    boolean anew =
        KeyServer.isNew(storage) && (lineage.succeeds() || StoreOnly.listed(folder).isPresent());
    Optional<List<String>> restored = StoreOnly.read(folder.resolve(RESTORED));
    List<String> ids = lineage.ids();
    if (anew || restored.isPresent()) {
      mark(INCOMPLETE + rootVersion);
    }
    if (anew) {
      want(ids.isEmpty() ? List.of(StoreFacts.FORMER) : ids);
    } else if (restored.isPresent()) {
      want(ids.subList(ids.indexOf(String.join("", restored.get())) + 1, ids.size()));
    }
    Files.deleteIfExists(folder.resolve(RESTORED));
  }

  /** Notes that these backups may have keys that the store lacks. */
  void want(List<String> ids) {
    ids.forEach(id -> mark(WANTED + id));
  }

  /** Returns true if the store may lack versions that follow from this or a later root key. */
  boolean isIncompleteSince(int rootVersion) {
    return marks(INCOMPLETE).stream()
        .anyMatch(name -> name.matches("\\d{1,9}") && Integer.parseInt(name) >= rootVersion);
  }

  /** Returns the stores to fetch. An empty directory stands for one that is given up. */
  List<String> wanted() {
    List<String> merged = marks(MERGED);
    return marks(WANTED).stream()
        .filter(name -> !merged.contains(name))
        .filter(name -> Files.notExists(folder.resolve(StoreFacts.EARLIER_STORES).resolve(name)))
        .toList();
  }

  /** Returns true if a store is in place, and notes those that are given up. */
  boolean isWaiting() throws IOException {
    boolean waiting = false;
    for (Path store : placed(folder)) {
      try (Stream<Path> files = Files.list(store)) {
        if (files.findAny().isPresent()) {
          waiting = true;
        } else {
          mark(MERGED + nameOf(store));
        }
      }
    }
    return waiting;
  }

  /** Returns the stores in a service's directory that are not merged yet. */
  public static List<Path> placed(Path folder) throws IOException {
    if (!Files.isDirectory(folder.resolve(StoreFacts.EARLIER_STORES))) {
      return List.of();
    }
    try (Stream<Path> all = Files.list(folder.resolve(StoreFacts.EARLIER_STORES))) {
      return all.filter(one -> NAME.matcher(nameOf(one)).matches() && Files.isDirectory(one))
          .sorted()
          .toList();
    }
  }

  /** Merges the stores that are in place, and renames each. A damaged one stays wanted. */
  void mergeInto(KeyServer keys) throws IOException {
    for (Path store : placed(folder)) {
      boolean whole = false;
      Optional<Storage> readable = read(store);
      if (readable.isPresent()) {
        try (Storage other = readable.get()) {
          whole = keys.merge(other, Catalogue.OWNER);
        }
      }
      if (whole) {
        mark(MERGED + nameOf(store));
      }
      String name = nameOf(store) + (whole ? ".merged" : ".damaged");
      Path aside = store.resolveSibling(name);
      for (int number = 2; Files.exists(aside); number++) {
        aside = store.resolveSibling(name + "-" + number);
      }
      DurableFiles.move(store, aside);
    }
  }

  private Optional<Storage> read(Path store) {
    try {
      return Optional.of(open.apply(store));
    } catch (StorageException e) {
      LOG.warn("an earlier store is not merged: {}", e.getMessage());
      return Optional.empty();
    }
  }

  private static String nameOf(Path store) {
    return String.valueOf(store.getFileName());
  }

  private void mark(String row) {
    var _ = storage.put(row, 0, new byte[0]); // It may be there already.
  }

  private List<String> marks(String prefix) {
    return storage.list(prefix).stream()
        .map(row -> row.name().substring(prefix.length()))
        .filter(name -> NAME.matcher(name).matches())
        .toList();
  }
}
