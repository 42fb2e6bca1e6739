package io.countersign.service.internal.node;

import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.service.internal.assessment.StoreFacts;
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

  private StoreOnly() {}

  /** Returns the list in a service's directory, or empty if the service has not written one. */
  public static Optional<List<String>> listed(Path folder) throws IOException {
    return read(folder.resolve(StoreFacts.STORE_ONLY_LIST));
  }

  /**
   * Notes what a backup holds.
   *
   * @param names the list as it was before the store was read
   */
  public static void saved(Path folder, String copy, List<String> names) throws IOException {
    write(folder.resolve(StoreFacts.STORE_ONLY_LIST + "." + copy), names);
  }

  /** Returns true if it is known what a backup holds. Release 0.2.0 noted nothing. */
  public static boolean isKnown(Path folder, String copy) {
    return Files.exists(folder.resolve(StoreFacts.STORE_ONLY_LIST + "." + copy));
  }

  /** Returns those of the names that a backup lacks. */
  public static List<String> lacking(Path folder, String copy, List<String> names)
      throws IOException {
    Set<String> saved =
        new HashSet<>(
            read(folder.resolve(StoreFacts.STORE_ONLY_LIST + "." + copy)).orElse(List.of()));
    return names.stream().filter(name -> !saved.contains(name)).toList();
  }

  /** Brings the list up to date, and returns it. */
  static List<String> update(Path folder, KeyServer keys, boolean derivedRoot) throws IOException {
    List<String> names = new ArrayList<>(derivedRoot ? List.of() : List.of("root key"));
    keys.storeOnly().forEach(key -> names.add(key.uid()));
    keys.seenEarlierKeys().stream()
        .filter(uid -> !names.contains(uid))
        .toList()
        .forEach(names::add);
    keys.rows(Catalogue.OWNER).list("").forEach(row -> names.add("release data " + row.name()));
    if (!listed(folder).equals(Optional.of(names))) {
      write(folder.resolve(StoreFacts.STORE_ONLY_LIST), names);
    }
    return names;
  }

  static Optional<List<String>> read(Path file) throws IOException {
    return Files.exists(file) ? Optional.of(Files.readAllLines(file)) : Optional.empty();
  }

  static void write(Path file, List<String> names) throws IOException {
    String text = names.stream().map(name -> name + "\n").collect(Collectors.joining());
    DurableFiles.replace(file, text.getBytes(StandardCharsets.UTF_8));
  }
}
