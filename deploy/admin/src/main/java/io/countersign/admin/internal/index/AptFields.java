package io.countersign.admin.internal.index;

import static io.countersign.admin.internal.index.IndexPaths.shown;

import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Compares an entry of {@code Packages} or {@code Sources} with the package itself. Every field
 * must be equal, except those that archives are known to add or change. A field that a later apt
 * introduces is therefore compared too.
 */
final class AptFields {
  /** The file's path, size and hashes. {@link IndexCheck} checks those against the file. */
  private static final Set<String> LOCATING =
      Set.of("filename", "size", "md5sum", "sha1", "sha256", "sha512");

  /**
   * Fields that are not compared, because archives override or shorten them. Clients only show
   * them, except that apt goes by Section when it marks dependencies as installed by hand.
   */
  private static final Set<String> OVERRIDDEN =
      Set.of("section", "maintainer", "original-maintainer", "homepage", "bugs", "origin", "tag");

  /**
   * Priorities that must be the package's own, because debootstrap and tasksel install such
   * packages unasked.
   */
  private static final Set<String> INSTALLING = Set.of("required", "important", "standard");

  /** The usual spelling of field names that join several words without a hyphen. */
  private static final Map<String, String> JOINED =
      Map.of("notautomatic", "NotAutomatic", "butautomaticupgrades", "ButAutomaticUpgrades");

  private AptFields() {}

  /** Returns false for the fields of an entry that no comparison needs. */
  static boolean matters(String field) {
    return !LOCATING.contains(field) && !OVERRIDDEN.contains(field) && !isDescription(field);
  }

  static boolean isDescription(String field) {
    return field.equals("description") || field.startsWith("description-");
  }

  /**
   * Throws {@link IndexException} unless an entry of {@code Packages} agrees with the control file
   * of its {@code .deb}.
   */
  static void requireBinaryAgrees(String path, Stanza entry, Stanza control) {
    String priority = entry.folded("priority").toLowerCase(Locale.ROOT);
    if (INSTALLING.stream().anyMatch(priority::startsWith)) {
      requireSame(path, "priority", entry.folded("priority"), control.folded("priority"));
    }
    requireSame(path, entry, control, Set.of("priority"));
  }

  /**
   * Throws {@link IndexException} unless an entry of {@code Sources} has the fields and the files
   * of its {@code .dsc}.
   */
  static void requireSourceAgrees(String path, Stanza entry, Stanza dsc) {
    requireSame(path, "package", entry.folded("package"), dsc.folded("source"));
    Set<String> apart = new HashSet<>(List.of("package", "directory", "priority"));
    if (entry.value("source").isEmpty()) {
      apart.add("source");
    }
    AptHash.ALL.forEach(hash -> apart.add(hash.sourceField));
    requireSame(path, entry, dsc, apart);

    Map<String, AptFile> stated = AptFile.in(path, entry, hash -> hash.sourceField);
    Map<String, AptFile> own = AptFile.in(path, dsc, hash -> hash.sourceField);
    stated.remove(IndexPaths.name(path));
    requireSame(
        path,
        "files",
        String.join(" ", new TreeSet<>(stated.keySet())),
        String.join(" ", new TreeSet<>(own.keySet())));
    for (AptFile file : own.values()) {
      if (!file.agrees(stated.getOrDefault(file.name(), file))) {
        throw new IndexException(
            "the entry of %s has another %s than that file names: make the index again"
                .formatted(shown(path), shown(file.name())));
      }
    }
  }

  /** Compares each field that either stanza has, except those in {@code apart}. */
  private static void requireSame(String path, Stanza entry, Stanza own, Set<String> apart) {
    Set<String> names = new TreeSet<>(entry.names());
    names.addAll(own.names());
    for (String name : names) {
      if (matters(name) && !apart.contains(name)) {
        requireSame(path, name, entry.folded(name), own.folded(name));
      }
    }
  }

  private static void requireSame(String path, String field, String stated, String own) {
    if (!stated.equals(own)) {
      throw new IndexException(
          "the entry of %s has %s, but the package has %s: ask for an index that says what the package says"
              .formatted(shown(path), quoted(field, stated), quoted(field, own)));
    }
  }

  private static String quoted(String field, String value) {
    String name = title(field);
    return value.isEmpty() ? "no " + name : "\"%s: %s\"".formatted(name, shown(value));
  }

  /** Returns a field's name as it is usually written. */
  static String title(String field) {
    StringBuilder name = new StringBuilder(JOINED.getOrDefault(field, field));
    for (int i = 0; i < name.length(); i++) {
      if (i == 0 || name.charAt(i - 1) == '-') {
        name.setCharAt(i, Character.toUpperCase(name.charAt(i)));
      }
    }
    return shown(name.toString());
  }
}
