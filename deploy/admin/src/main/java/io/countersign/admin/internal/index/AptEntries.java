package io.countersign.admin.internal.index;

import static io.countersign.admin.internal.index.IndexPaths.shown;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.countersign.admin.internal.index.IndexedFile.PackageName;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/** Turns the stanzas of one {@code Packages} or {@code Sources} into the files that they name. */
final class AptEntries {
  /** The architecture under which a source package is shown. */
  static final String SOURCE = "source";

  /** Wider than Debian's policy, but without what would make two names look alike. */
  private static final Pattern WORD = Pattern.compile("[!-~]{1,250}");

  private final AptRelease release;
  private final String path;
  private final String list;
  private final boolean sources;
  private final Map<String, String> architectures = new HashMap<>();

  /**
   * @param name the list's, in the release
   */
  AptEntries(AptRelease release, String name, AptListKind kind) {
    this.release = release;
    this.path = release.pathOf(name);
    this.list = IndexPaths.directory(name).replaceFirst("/$", "");
    this.sources = kind == AptListKind.SOURCES;
  }

  /**
   * @param entry the stanza's hash
   */
  List<IndexedFile> filesOf(Stanza stanza, Octets entry) {
    String architecture =
        sources ? SOURCE : architectures.computeIfAbsent(word(stanza, "architecture"), one -> one);
    Optional<PackageName> name =
        Optional.of(
            new PackageName(word(stanza, "package"), word(stanza, "version"), architecture));
    if (!sources) {
      if (architecture.equals(SOURCE)) {
        throw malformed(stanza, "is a binary package of the architecture source");
      }
      return List.of(indexed(binary(stanza), "", name, entry));
    }
    String directory = stanza.value("directory");
    return sourceFiles(stanza).stream()
        .map(file -> indexed(file, directory.isEmpty() ? "" : directory + "/", name, entry))
        .toList();
  }

  private IndexedFile indexed(
      AptFile file, String directory, Optional<PackageName> name, Octets entry) {
    return new IndexedFile(
        release.packagePath(utf8(directory + file.name())),
        OptionalLong.of(file.size()),
        file.digests(),
        name,
        entry,
        list);
  }

  private static String utf8(String bytes) {
    return new String(bytes.getBytes(ISO_8859_1), UTF_8);
  }

  private AptFile binary(Stanza stanza) {
    Map<AptHash, String> hashes = new EnumMap<>(AptHash.class);
    for (AptHash hash : AptHash.ALL) {
      String stated = stanza.value(hash.field);
      if (!stated.isEmpty()) {
        hashes.put(hash, hash.hex(path, stated));
      }
    }
    String file = stanza.value("filename");
    if (file.isEmpty()) {
      throw malformed(stanza, "has no Filename");
    }
    return new AptFile(file, AptFile.size(path, stanza.value("size")), hashes);
  }

  private Collection<AptFile> sourceFiles(Stanza stanza) {
    Map<String, AptFile> files = AptFile.in(path, stanza, hash -> hash.sourceField);
    if (files.keySet().stream().filter(name -> name.endsWith(".dsc")).count() != 1) {
      throw malformed(stanza, "does not have exactly one .dsc");
    }
    for (String name : files.keySet()) {
      if (name.contains("/")) {
        throw IndexPaths.leaves(name);
      }
    }
    return files.values();
  }

  private String word(Stanza stanza, String field) {
    String value = stanza.value(field);
    if (!WORD.matcher(value).matches()) {
      throw malformed(stanza, "has no valid " + AptFields.title(field));
    }
    return value;
  }

  private IndexException malformed(Stanza stanza, String fault) {
    String name = stanza.value("package");
    return StanzaReader.malformed(
        path, (name.isEmpty() ? "an entry " : "the entry of " + shown(name) + " ") + fault);
  }
}
