package io.countersign.admin.internal.index;

import io.countersign.admin.internal.index.IndexedFile.PackageName;
import io.countersign.admin.internal.index.PackageChange.Kind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Works out which packages differ between two indexes. Each list is compared on its own, because a
 * client may read only that one.
 */
final class PackageChanges {
  /** The versions of one package, among which a client chooses. */
  private record Slot(String list, String name, String architecture) {
    static Slot of(IndexedFile file) {
      PackageName name = nameOf(file);
      return new Slot(file.list(), name.name(), name.architecture());
    }
  }

  private final Comparator<String> order;
  private final Map<PackageChange, SortedSet<String>> lists = new HashMap<>();

  private PackageChanges(Comparator<String> order) {
    this.order = order;
  }

  /**
   * @param differing the files that only one of the indexes has with that entry
   */
  static List<PackageChange> between(Index published, Index next, List<IndexedFile> differing) {
    Set<Slot> slots = new HashSet<>();
    differing.forEach(file -> slots.add(Slot.of(file)));
    PackageChanges changes = new PackageChanges(next::compareVersions);
    var before = changes.versions(published, slots);
    var after = changes.versions(next, slots);
    for (Slot slot : slots) {
      changes.compare(
          slot,
          before.getOrDefault(slot, new TreeMap<>(changes.order)),
          after.getOrDefault(slot, new TreeMap<>(changes.order)));
    }
    return changes.sorted();
  }

  private static PackageName nameOf(IndexedFile file) {
    return file.of().orElseGet(() -> new PackageName(file.path(), "", ""));
  }

  private Map<Slot, NavigableMap<String, Set<IndexedFile.Key>>> versions(
      Index index, Set<Slot> slots) {
    Map<Slot, NavigableMap<String, Set<IndexedFile.Key>>> versions = new HashMap<>();
    for (IndexedFile file : index.files()) {
      Slot slot = Slot.of(file);
      if (slots.contains(slot)) {
        versions
            .computeIfAbsent(slot, _ -> new TreeMap<>(order))
            .computeIfAbsent(nameOf(file).version(), _ -> new HashSet<>())
            .add(file.key());
      }
    }
    return versions;
  }

  private void compare(
      Slot slot,
      NavigableMap<String, Set<IndexedFile.Key>> before,
      NavigableMap<String, Set<IndexedFile.Key>> after) {
    SortedSet<String> removed = new TreeSet<>(before.navigableKeySet());
    SortedSet<String> added = new TreeSet<>(after.navigableKeySet());
    before.forEach((version, entries) -> {
      if (added.remove(version)) {
        removed.remove(version);
        if (!entries.equals(after.get(version))) {
          add(Kind.REPLACED, slot, version, version);
        }
      }
    });
    if (!before.isEmpty() && !after.isEmpty()) {
      int step = order.compare(after.lastKey(), before.lastKey());
      if (step != 0) {
        add(step > 0 ? Kind.UPGRADED : Kind.DOWNGRADED, slot, before.lastKey(), after.lastKey());
        removed.remove(before.lastKey());
        added.remove(after.lastKey());
      }
    }
    removed.forEach(version -> add(Kind.REMOVED, slot, version, ""));
    added.forEach(version -> add(Kind.ADDED, slot, "", version));
  }

  private void add(Kind kind, Slot slot, String from, String to) {
    SortedSet<String> where =
        lists.computeIfAbsent(
            new PackageChange(kind, slot.name(), slot.architecture(), from, to, List.of()),
            _ -> new TreeSet<>());
    if (!slot.list().isEmpty()) {
      where.add(slot.list());
    }
  }

  private List<PackageChange> sorted() {
    List<PackageChange> all = new ArrayList<>();
    lists.forEach((one, where) ->
        all.add(
            new PackageChange(
                one.kind(),
                one.name(),
                one.architecture(),
                one.from(),
                one.to(),
                List.copyOf(where))));
    all.sort(
        Comparator.comparing(PackageChange::kind)
            .thenComparing(PackageChange::name)
            .thenComparing(PackageChange::architecture)
            .thenComparing(PackageChange::from)
            .thenComparing(PackageChange::to));
    return Collections.unmodifiableList(all);
  }
}
