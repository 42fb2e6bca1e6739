package io.countersign.admin.internal.index;

import static io.countersign.admin.internal.index.IndexPaths.shown;

import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.SafeText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A {@code Release} with the packages of its lists. It streams the lists, and keeps an entry's
 * fields only if the approver has a copy to compare them with.
 */
final class AptIndex implements Index {
  /** The estimated memory for one listed file, in bytes, without its strings. */
  private static final long BYTES_PER_FILE = 560;

  /** The files of a list's entries, and the forms that it was read from. */
  private record Entries(List<AptFile> forms, List<IndexedFile> files) {}

  private final AptRelease release;
  private final Map<String, Entries> lists = new LinkedHashMap<>();
  private final Map<Octets, byte[]> fields = new HashMap<>();
  private final List<String> onlyHashed = new ArrayList<>();

  /** The rest of the heap is for the decoders and the caller. */
  private long memory = Runtime.getRuntime().maxMemory() / 5 * 3;

  private AptIndex(AptRelease release) {
    this.release = release;
  }

  /** Reads every form of every list from the approver's copies. */
  static AptIndex read(AptRelease release, IndexFiles copies) throws IOException {
    AptIndex index = new AptIndex(release);
    AptLists lists = new AptLists(release, copies);
    // Refuses files of an unknown kind before any file is read.
    lists.forms().keySet().forEach(name -> AptListKind.of(release, name));
    for (var list : lists.forms().entrySet()) {
      String name = list.getKey();
      List<AptFile> forms = list.getValue();
      AptListKind kind = AptListKind.of(release, name);
      switch (kind) {
        case PACKAGES, SOURCES ->
            lists.read(forms, in -> index.add(name, kind, forms, in, Map.of(), copies));
        case TRANSLATION -> {
          lists.read(forms, in -> requireOnlyDescriptions(release.pathOf(name), in));
          index.onlyHashed.add(name);
        }
        case CATALOGUE -> {
          lists.read(forms, _ -> {});
          if (!IndexPaths.name(name).equals("Release")) {
            index.onlyHashed.add(name);
          }
        }
      }
    }
    return index;
  }

  /**
   * Reads this index's published predecessor. It fetches only the lists that differ, and shares the
   * entries that do not.
   */
  AptIndex readPublished(AptRelease published, IndexFiles files) throws IOException {
    AptIndex index = new AptIndex(published);
    index.memory = memory;
    AptLists earlier = new AptLists(published, files);
    for (var list : earlier.forms().entrySet()) {
      String name = list.getKey();
      List<AptFile> forms = list.getValue();
      Entries next = lists.getOrDefault(name, new Entries(List.of(), List.of()));
      if (forms.stream().anyMatch(next.forms()::contains)) {
        index.lists.put(name, next);
      } else if (List.of("Packages", "Sources").contains(IndexPaths.name(name))) {
        Map<Octets, List<IndexedFile>> known =
            next.files().stream().collect(Collectors.groupingBy(IndexedFile::entry));
        AptListKind kind = AptListKind.of(published, name);
        earlier.readAny(forms, in -> index.add(name, kind, forms, in, known, null));
      }
    }
    return index;
  }

  /**
   * @param known entries that need not be read again
   * @param copies null if nothing will be compared with this index
   */
  private void add(
      String name,
      AptListKind kind,
      List<AptFile> forms,
      InputStream content,
      Map<Octets, List<IndexedFile>> known,
      @Nullable IndexFiles copies)
      throws IOException {
    List<IndexedFile> files = new ArrayList<>();
    AptEntries entries = new AptEntries(release, name, kind);
    MessageDigest digest = Hashes.start(Hashes.SHA_256);
    StanzaReader reader = new StanzaReader(release.pathOf(name), content);
    for (Stanza stanza = reader.next(); stanza != null; stanza = reader.next()) {
      Octets entry = stanza.hash(digest);
      List<IndexedFile> same = known.get(entry);
      if (same != null) {
        use(Long.BYTES * (long) same.size());
        files.addAll(same);
        continue;
      }
      for (IndexedFile file : entries.filesOf(stanza, entry)) {
        use(sizeOf(file));
        files.add(file);
        if (copies != null && hasFields(file) && copies.has(file.path())) {
          byte[] text = stanza.text(AptFields::matters);
          use(text.length);
          fields.put(entry, text);
        }
      }
    }
    lists.put(name, new Entries(forms, files));
  }

  private static long sizeOf(IndexedFile file) {
    IndexedFile.PackageName name = file.of().orElseThrow();
    long size =
        BYTES_PER_FILE + file.path().length() + name.name().length() + name.version().length();
    for (String hex : file.digests().values()) {
      size += 48L + hex.length();
    }
    return size;
  }

  private void use(long bytes) {
    memory -= bytes;
    if (memory < 0) {
      throw IndexException.outOfMemory(release.path());
    }
  }

  private static void requireOnlyDescriptions(String path, InputStream content) throws IOException {
    StanzaReader reader = new StanzaReader(path, content);
    for (Stanza stanza = reader.next(); stanza != null; stanza = reader.next()) {
      for (String field : stanza.names()) {
        if (!field.equals("package") && !AptFields.isDescription(field)) {
          throw StanzaReader.malformed(
              path,
              "it gives %s the field %s, which is no description"
                  .formatted(shown(stanza.value("package")), AptFields.title(field)));
        }
      }
    }
  }

  private static boolean isSource(IndexedFile file) {
    return file.of().orElseThrow().architecture().equals(AptEntries.SOURCE);
  }

  /** Returns false for the archives of a source package, whose fields are in its .dsc. */
  private static boolean hasFields(IndexedFile file) {
    return !isSource(file) || file.path().endsWith(".dsc");
  }

  @Override
  public String identity() {
    return Stream.of("origin", "suite", "codename")
        .map(name -> AptFields.title(name) + " " + SafeText.quoted(release.field(name)))
        .collect(Collectors.joining(", "));
  }

  @Override
  public Optional<Instant> date() {
    return release.date();
  }

  @Override
  public Optional<Instant> validUntil() {
    return release.validUntil();
  }

  @Override
  public List<IndexedFile> files() {
    List<IndexedFile> all = new ArrayList<>();
    lists.values().forEach(list -> all.addAll(list.files()));
    return all;
  }

  @Override
  public void requireAgrees(IndexedFile file, Path copy) throws IOException {
    requireApartFromLists(file);
    if (!hasFields(file)) {
      return;
    }
    byte[] text = fields.get(file.entry());
    if (text == null) {
      throw new IndexException(shown(file.path()) + " appeared during the check: run it again");
    }
    Stanza entry = Stanza.only(file.path(), text);
    if (isSource(file)) {
      AptFields.requireSourceAgrees(file.path(), entry, DebianPackages.source(file.path(), copy));
    } else {
      AptFields.requireBinaryAgrees(file.path(), entry, DebianPackages.control(file.path(), copy));
    }
  }

  /**
   * Refuses a package that lies among the lists, because an approver may have taken that directory
   * from the requester.
   */
  private void requireApartFromLists(IndexedFile file) {
    String step;
    if (release.isBelowDists(file.path())) {
      step = "outside dists, as in pool";
    } else if (!isSource(file) && !file.path().matches(".*\\.[ud]?deb")) {
      step = "in a file whose name ends in .deb, .udeb or .ddeb";
    } else {
      return;
    }
    throw new IndexException(
        "%s may have come with the index, so it cannot count as your copy: ask for a repository that keeps the package %s"
            .formatted(shown(file.path()), step));
  }

  @Override
  public int compareVersions(String one, String other) {
    return DebianVersions.compare(one, other);
  }

  @Override
  public List<String> warnings(Optional<Index> published) {
    List<String> warnings = new ArrayList<>();
    if (published.orElse(null) instanceof AptIndex earlier) {
      for (String name : release.fieldsDifferingFrom(earlier.release)) {
        warnings.add(
            "%s changes from \"%s\" to \"%s\""
                .formatted(
                    AptFields.title(name),
                    shown(earlier.release.field(name)),
                    shown(release.field(name))));
      }
    }
    return warnings;
  }

  @Override
  public List<String> notes() {
    return onlyHashed.isEmpty()
        ? List.of()
        : List.of(
            "not checked against the packages, as they serve only searches and descriptions: "
                + IndexPaths.some(onlyHashed));
  }
}
