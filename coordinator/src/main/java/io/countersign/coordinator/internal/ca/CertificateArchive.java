package io.countersign.coordinator.internal.ca;

import io.countersign.protocol.internal.inventory.CertificateType;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.lang.ref.SoftReference;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link ArchiveFile}s of each folder of certificates. The files are on one coordinator's disk.
 * The storage, which coordinators share, lists each with 8 bytes for a certificate. So a
 * coordinator without a file still knows its serial numbers, and that it lacks it. Thread-safe.
 */
public final class CertificateArchive {
  private static final Logger LOG = LoggerFactory.getLogger(CertificateArchive.class);
  static final String DIRECTORY = "ca-archive";

  /** A prefix, because PostgreSQL's range of a folder can include folders with a suffix. */
  private static final String LISTINGS = "archived";

  private final CaStorage storage;
  private final Path root;
  private final Map<String, Catalogue> catalogues = new HashMap<>();
  private final Set<String> reported = ConcurrentHashMap.newKeySet();
  private final Set<String> verified = ConcurrentHashMap.newKeySet();
  private final Map<String, Map<String, IndexRow>> corrected = new ConcurrentHashMap<>();
  private volatile SoftReference<ArchiveFile> lastRead = new SoftReference<>(null);

  /** A search needs a file that this coordinator cannot read. */
  public static final class Unavailable extends IOException {
    private static final long serialVersionUID = 1;

    private Unavailable(String folder, String id, IOException cause) {
      super(
          "the file %s is missing or damaged in this coordinator's journal directory: copy it from another coordinator or a backup"
              .formatted(path(folder, id)),
          cause);
    }
  }

  /** A file's latest end of validity, followed by the sorted hashes of its names. */
  private record Listing(Octets bytes) {
    static Listing of(ArchiveFile file) {
      ByteBuffer out = ByteBuffer.allocate((1 + file.items().size()) * Long.BYTES);
      out.putLong(file.items().stream().mapToLong(item -> item.row().notAfter()).max().orElse(0));
      file.items().stream().mapToLong(item -> hash(item.name())).sorted().forEach(out::putLong);
      return new Listing(Octets.of(out.array()));
    }

    long latest() {
      return bytes.asBuffer().getLong();
    }

    int size() {
      return bytes.length() / Long.BYTES - 1;
    }

    boolean has(long hash) {
      ByteBuffer hashes = bytes.asBuffer().slice(Long.BYTES, bytes.length() - Long.BYTES);
      int count = size();
      int at = IndexSegment.first(count, index -> hashes.getLong(index * Long.BYTES) >= hash);
      return at < count && hashes.getLong(at * Long.BYTES) == hash;
    }
  }

  private record Catalogue(String generation, SortedMap<String, Listing> byId) {}

  CertificateArchive(CaStorage storage, Path journal) {
    this.storage = storage;
    this.root = journal.resolve(DIRECTORY);
  }

  /** Reads a whole file, and throws if it is damaged. */
  public static void verify(Path file) throws IOException {
    var _ = ArchiveFile.read(file.resolveSibling(""), String.valueOf(file.getFileName()));
  }

  /** Writes a file. It counts as archived only after {@link #listNewFiles}. */
  void write(String folder, List<ArchiveFile.Item> items) throws IOException {
    ArchiveFile.write(root.resolve(folder), items);
  }

  /** Lists the intact files that the storage does not know, as also after its restore. */
  void listNewFiles(String folder) throws IOException {
    if (!Files.isDirectory(root.resolve(folder))) {
      return;
    }
    lastRead = new SoftReference<>(null);
    Set<String> listed = listings(folder).keySet();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(root.resolve(folder))) {
      for (Path path : files) {
        String id = String.valueOf(path.getFileName());
        if (ArchiveFile.ID.matcher(id).matches() && !listed.contains(id)) {
          Optional<ArchiveFile> file = readable(folder, id);
          if (file.isPresent()) {
            list(folder, file.get());
          }
        }
      }
    } catch (DirectoryIteratorException e) {
      throw new IOException(e);
    }
  }

  /**
   * Writes the listed files that this coordinator lacks, if the storage still has their entries.
   *
   * @return the paths of the listed files that it has now
   */
  Set<String> writeListedFiles(String folder, CertificateType type) throws IOException {
    Set<String> held = new HashSet<>();
    Map<String, Listing> lacking = new HashMap<>();
    listings(folder)
        .forEach((id, listing) -> {
          if (has(folder, id)) {
            held.add(path(folder, id));
          } else {
            lacking.put(id, listing);
          }
        });
    SortedMap<String, Long> hashes = new TreeMap<>();
    if (!lacking.isEmpty()) {
      storage.forEachName(folder, name -> hashes.put(name, hash(name)));
    }
    for (Map.Entry<String, Listing> file : lacking.entrySet()) {
      List<ArchiveFile.Item> items = new ArrayList<>();
      for (Map.Entry<String, Long> name : hashes.entrySet()) {
        if (file.getValue().has(name.getValue())) {
          stored(folder, type, name.getKey()).ifPresent(items::add);
        }
      }
      if (items.size() == file.getValue().size()) {
        write(folder, items);
        if (has(folder, file.getKey())) {
          held.add(path(folder, file.getKey()));
        }
      }
    }
    return held;
  }

  private Optional<ArchiveFile.Item> stored(String folder, CertificateType type, String name)
      throws IOException {
    return storage.read(folder, name).flatMap(entry -> ArchiveFile.Item.of(type, name, entry));
  }

  /**
   * Returns, by name, the rows for a search by key where a file of X.509 certificates has others:
   * those of RSA keys with an unusual label. The first call for a file parses all its certificates.
   */
  Map<String, IndexRow> correctedRows(ArchiveFile file) {
    return corrected.computeIfAbsent(
        file.id(),
        id -> {
          Map<String, IndexRow> rows = new HashMap<>();
          for (ArchiveFile.Item item : file.items()) {
            Inventory.row(CertificateType.X509, item.stored().toByteArray())
                .filter(row -> !row.hasTermsOf(item.row()))
                .ifPresent(row -> rows.put(item.name(), row));
          }
          return Map.copyOf(rows);
        });
  }

  /** Reads a file only until it was intact once. */
  private boolean has(String folder, String id) {
    if (!Files.exists(root.resolve(folder).resolve(id))) {
      verified.remove(id);
    } else if (!verified.contains(id) && readable(folder, id).isPresent()) {
      verified.add(id);
    }
    return verified.contains(id);
  }

  /** Returns the path of a listed, readable file with this entry. */
  Optional<String> pathWith(String folder, String name, Octets stored) throws IOException {
    return filesWith(folder, name).stream()
        .filter(id ->
            readable(folder, id)
                .flatMap(file -> file.item(name))
                .filter(item -> item.stored().equals(stored))
                .isPresent())
        .findFirst()
        .map(id -> path(folder, id));
  }

  /** Returns a file's path within the journal's directory. */
  private static String path(String folder, String id) {
    return String.join("/", DIRECTORY, folder, id);
  }

  private synchronized void list(String folder, ArchiveFile file) throws IOException {
    Listing listing = Listing.of(file);
    SortedMap<String, Listing> byId = new TreeMap<>(listings(folder));
    byId.put(file.id(), listing);
    // Removed first, because a write that fails may still have happened.
    Catalogue before = catalogues.remove(folder);
    storage.write(
        LISTINGS + folder, file.id(), new CaEntry(CaEntry.NO_REQUEST, listing.bytes()).encode());
    if (before != null) {
      catalogues.put(folder, new Catalogue(before.generation(), byId));
    }
  }

  /** Notes that listings were written to the storage in another way. */
  synchronized void imported() {
    catalogues.clear();
  }

  /** Returns the ids of the files that list a name, in order. */
  List<String> filesWith(String folder, String name) throws IOException {
    long hash = hash(name);
    return listings(folder).entrySet().stream()
        .filter(one -> one.getValue().has(hash))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Returns the ids of the files with a certificate that ends at a time or later, in order. */
  List<String> filesReaching(String folder, long time) throws IOException {
    return listings(folder).entrySet().stream()
        .filter(one -> one.getValue().latest() >= time)
        .map(Map.Entry::getKey)
        .toList();
  }

  /**
   * Returns a name's stored entries; after a restore there may be several. A file that cannot be
   * read is passed over, because revoking must go on without it.
   */
  List<Octets> copies(String folder, String name) throws IOException {
    return filesWith(folder, name).stream()
        .flatMap(id -> readable(folder, id).flatMap(file -> file.item(name)).stream())
        .map(ArchiveFile.Item::stored)
        .toList();
  }

  ArchiveFile file(String folder, String id) throws Unavailable {
    ArchiveFile file = lastRead.get();
    if (file == null || !file.id().equals(id)) {
      try {
        file = ArchiveFile.read(root.resolve(folder), id);
      } catch (IOException e) {
        throw new Unavailable(folder, id, e);
      }
      lastRead = new SoftReference<>(file);
    }
    return file;
  }

  private Optional<ArchiveFile> readable(String folder, String id) {
    try {
      return Optional.of(file(folder, id));
    } catch (Unavailable e) {
      if (reported.add(id)) {
        LOG.warn("archived certificates cannot be read: {}", Causes.of(e));
      }
      return Optional.empty();
    }
  }

  private synchronized SortedMap<String, Listing> listings(String folder) throws IOException {
    String generation = storage.generation(LISTINGS + folder);
    Catalogue known = catalogues.get(folder);
    if (known != null && known.generation().equals(generation)) {
      return known.byId();
    }
    SortedMap<String, Listing> byId = new TreeMap<>();
    storage.forEachName(
        LISTINGS + folder,
        id ->
            CaEntry.read(storage, LISTINGS + folder, id)
                .ifPresent(entry -> byId.put(id, new Listing(entry.der()))));
    catalogues.put(folder, new Catalogue(generation, byId));
    return byId;
  }

  private static long hash(String name) {
    return Octets.of(name.getBytes(StandardCharsets.US_ASCII)).sha256().asBuffer().getLong();
  }
}
