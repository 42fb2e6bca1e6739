package io.countersign.service.internal.node;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.backup.CopyState;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.service.internal.keys.KeyServer;
import io.countersign.service.internal.link.Catalogue;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The names of what the ring cannot give back if a service's store is lost. An unsealed service
 * lists them in a file of its directory, and each backup leaves a copy of that list beside it.
 */
public final class StoreOnly {
  private static final String LIST = "store-only";

  /** A database is asked only in one of this many rounds. */
  private static final int SHARED_ROUNDS = 30;

  private final Ring ring;
  private final String node;
  private final Path folder;
  private final boolean shared;
  private long round;
  private volatile Optional<String> warning = Optional.empty();

  StoreOnly(Ring ring, String node, Path folder, boolean shared) {
    this.ring = ring;
    this.node = node;
    this.folder = folder;
    this.shared = shared;
  }

  /** Returns the list in a service's directory, or empty if the service has not written one. */
  public static Optional<List<String>> listed(Path folder) throws IOException {
    return read(folder.resolve(LIST));
  }

  /**
   * Notes what a backup holds.
   *
   * @param names the list as it was before the store was read
   */
  public static void saved(Path folder, String copy, List<String> names) throws IOException {
    write(folder.resolve(LIST + "." + copy), names);
  }

  /** Returns true if it is known what a backup holds. Release 0.2.0 noted nothing. */
  public static boolean isKnown(Path folder, String copy) {
    return Files.exists(folder.resolve(LIST + "." + copy));
  }

  /** Returns those of the names that a backup lacks. */
  public static List<String> lacking(Path folder, String copy, List<String> names)
      throws IOException {
    Set<String> saved = new HashSet<>(read(folder.resolve(LIST + "." + copy)).orElse(List.of()));
    return names.stream().filter(name -> !saved.contains(name)).toList();
  }

  /** Brings the list and the warning up to date. Calls must not overlap. */
  void update(KeyServer keys, boolean derivedRoot) throws IOException {
    if (shared && round++ % SHARED_ROUNDS != 0) {
      return;
    }
    List<String> names = new ArrayList<>(derivedRoot ? List.of() : List.of("root key"));
    keys.storeOnly().forEach(key -> names.add(key.uid()));
    names.addAll(keys.seenEarlierKeys());
    keys.rows(Catalogue.OWNER).list("").forEach(row -> names.add("release data " + row.name()));
    if (!listed(folder).equals(Optional.of(names))) {
      write(folder.resolve(LIST), names);
    }
    warning = warningFor(names);
  }

  private Optional<String> warningFor(List<String> names) throws IOException {
    if (names.isEmpty()) {
      return Optional.empty();
    }
    String start = "the ring cannot give back the keys in its file '" + LIST + "'";
    if (shared) {
      return Optional.of(start + ": keep its database backed up");
    }
    for (CopyState copy : CopyState.all(ring)) {
      if (copy.party().equals(node)
          && copy.restorable()
          && lacking(folder, copy.id(), names).isEmpty()) {
        return Optional.empty();
      }
    }
    return Optional.of(
        "%s, and no backup is known to have them all: run 'countersign backup %s'"
            .formatted(start, node));
  }

  /** Returns a warning that names no key, since anybody may read it. Thread-safe. */
  Optional<String> warning() {
    return warning;
  }

  private static Optional<List<String>> read(Path file) throws IOException {
    return Files.exists(file) ? Optional.of(Files.readAllLines(file)) : Optional.empty();
  }

  private static void write(Path file, List<String> names) throws IOException {
    String text = names.stream().map(name -> name + "\n").collect(Collectors.joining());
    DurableFiles.replace(file, text.getBytes(StandardCharsets.UTF_8));
  }
}
