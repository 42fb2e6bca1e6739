package io.countersign.admin.internal.index;

import static io.countersign.admin.internal.index.IndexPaths.shown;

import io.countersign.admin.internal.file.FileTasks;
import io.countersign.admin.internal.index.StrictXml.Element;
import io.countersign.admin.internal.index.StrictXml.Shape;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;

/** The packages of {@code primary.xml}, joined with their files from {@code filelists.xml}. */
final class RpmLists {
  /** The memory for a package, apart from its entry's text. */
  private static final int PACKAGE_BYTES = 600;

  // dnf reads all three with one parser, so these two could otherwise add or change a package.
  private static final Map<String, Shape> FILELISTS =
      Map.of(
          "filelists", Shape.of("xmlns packages", "", "package"),
          "package", Shape.of("pkgid name arch", "version", "file"),
          "version", RpmEntry.VERSION,
          "file", Shape.leaf("type"));
  private static final Map<String, Shape> OTHER =
      Map.of(
          "otherdata", Shape.of("xmlns packages", "", "package"),
          "package", Shape.of("pkgid name arch", "version", "changelog"),
          "version", RpmEntry.VERSION,
          "changelog", Shape.leaf("author date"));

  private final Map<String, RpmEntry> byPath;

  /** The hash of each package's paths, by its checksum. */
  private final Map<String, Octets> contents;

  private final List<IndexedFile> files = new ArrayList<>();

  private RpmLists(Map<String, RpmEntry> byPath, Map<String, Octets> contents, String filelists) {
    this.byPath = byPath;
    this.contents = contents;
    for (RpmEntry entry : byPath.values()) {
      Octets paths = contents.get(entry.id());
      if (paths == null) {
        throw RepodataFile.malformed(filelists, "lacks " + shown(entry.path()));
      }
      files.add(entry.file(paths));
    }
  }

  /**
   * @param other has changelogs, which dnf only displays, so only its form is checked
   */
  static RpmLists read(RepodataFile primary, RepodataFile filelists, Optional<RepodataFile> other)
      throws IOException {
    return read(primary, filelists, other, /* withClaims= */ true);
  }

  /** Keeps nothing for {@link #requireAgrees}. */
  static RpmLists readPublished(RepodataFile primary, RepodataFile filelists) throws IOException {
    return read(primary, filelists, Optional.empty(), /* withClaims= */ false);
  }

  /** Reads the lists at the same time. Only this thread opens files. */
  private static RpmLists read(
      RepodataFile primary,
      RepodataFile filelists,
      Optional<RepodataFile> other,
      boolean withClaims)
      throws IOException {
    // The new and the published index are in memory together.
    long room = Runtime.getRuntime().maxMemory() / 10 * (withClaims ? 6 : 2);
    try (InputStream first = primary.open();
        InputStream second = filelists.open();
        InputStream third = other.isPresent() ? other.get().open() : InputStream.nullInputStream();
        ExecutorService threads = Executors.newCachedThreadPool()) {
      var contents =
          threads.submit(() -> filelists.read(second, (path, in) -> contents(path, in, room)));
      var changelogs =
          other.map(data -> threads.submit(() -> data.read(third, RpmLists::changelogs)));
      var entries =
          primary.read(first, (path, in) -> entries(primary.root(), path, in, withClaims, room));
      RpmLists lists = new RpmLists(entries, FileTasks.awaitRead(contents), filelists.path());
      if (changelogs.isPresent()) {
        FileTasks.awaitRead(changelogs.get());
      }
      return lists;
    }
  }

  private static Map<String, RpmEntry> entries(
      String root, String path, InputStream in, boolean withClaims, long room) throws IOException {
    Map<String, RpmEntry> entries = new LinkedHashMap<>();
    AtomicLong kept = new AtomicLong();
    StrictXml.read(
        path,
        in,
        "metadata",
        RpmEntry.GRAMMAR,
        element -> {
          RpmEntry entry = new RpmEntry(root, path, element, withClaims);
          if (entries.put(entry.path(), entry) != null) {
            throw RepodataFile.malformed(path, "has %s twice".formatted(shown(entry.path())));
          }
          requireRoom(path, kept.addAndGet(PACKAGE_BYTES + entry.keptBytes()), room);
        });
    return entries;
  }

  private static Map<String, Octets> contents(String path, InputStream in, long room)
      throws IOException {
    Map<String, Octets> contents = new HashMap<>();
    StrictXml.read(
        path,
        in,
        "filelists",
        FILELISTS,
        element -> {
          Octets paths = RpmEntry.hashOfPaths(element.texts("file"));
          // A package that lies at two paths is listed twice.
          if (!contents.computeIfAbsent(id(path, element), _ -> paths).equals(paths)) {
            throw RepodataFile.malformed(
                path, "has two lists of files for " + shown(element.attribute("name")));
          }
          requireRoom(path, (long) PACKAGE_BYTES * contents.size(), room);
        });
    return contents;
  }

  private static String changelogs(String path, InputStream in) throws IOException {
    StrictXml.read(path, in, "otherdata", OTHER, element -> id(path, element));
    return path;
  }

  /**
   * Returns the id of the package that an element belongs to, and refuses an element without one.
   * Without this attribute, dnf would take the element for a new package.
   */
  private static String id(String path, Element element) {
    return RepodataFile.hex(path, element.attribute("pkgid"));
  }

  private static void requireRoom(String path, long bytes, long room) {
    if (bytes > room) {
      throw IndexException.outOfMemory(path);
    }
  }

  List<IndexedFile> files() {
    return files;
  }

  void requireAgrees(String path, Path copy) throws IOException {
    RpmEntry entry = Objects.requireNonNull(byPath.get(path), path);
    entry.requireAgrees(copy, Objects.requireNonNull(contents.get(entry.id()), path));
  }
}
