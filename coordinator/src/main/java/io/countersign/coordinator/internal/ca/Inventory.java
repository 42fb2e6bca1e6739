package io.countersign.coordinator.internal.ca;

import io.countersign.coordinator.internal.ca.CaDatabase.Issued;
import io.countersign.coordinator.internal.ca.CaDatabase.Page;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.inventory.CertificateFacts;
import io.countersign.protocol.internal.inventory.CertificateQuery;
import io.countersign.protocol.internal.inventory.CertificateType;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the certificates of all keys, and finds them through an index that it derives from them.
 *
 * <p>Before the first search in a folder, and whenever someone else may have written to it, the
 * folder's names are compared with the index, and the entries that it lacks are read. That one step
 * serves for an upgrade, a crash, a restore and a failover. Thread-safe for one writer.
 */
public final class Inventory {
  /** The name of the index's directory, within the journal's. */
  public static final String FOLDER = "inventory";

  private static final Logger LOG = LoggerFactory.getLogger(Inventory.class);
  private static final int SERIAL_DIGITS_MAX = 64;
  private static final int PAGE_BYTES = 1024 * 1024;

  /** Begins the position of an archived certificate, which follows those of all names. */
  private static final String IN_ARCHIVE = "z";

  private final CaStorage storage;
  private final CertificateArchive archive;
  private final Path directory;
  private final Map<String, FolderIndex> indexes = new ConcurrentHashMap<>();

  /** The state of each folder when it was last compared with its index. */
  private final Map<String, String> compared = new ConcurrentHashMap<>();

  /** Keeps searches from an index that is incomplete. */
  private final Object indexing = new Object();

  /** Keeps a row from being dropped before its entry is written. */
  private final Object storing = new Object();

  /** The entries that were found damaged and not yet replaced, each as folder and name. */
  private final Set<List<String>> damaged = ConcurrentHashMap.newKeySet();

  private final AtomicInteger damageFound = new AtomicInteger();
  private final AtomicInteger imports = new AtomicInteger();
  private volatile boolean stopped;

  /** A search by serial number found an entry that cannot be read. Asking again does not help. */
  public static final class Damaged extends IOException {
    private static final long serialVersionUID = 1;

    private Damaged(IOException cause) {
      super(cause.getMessage());
    }
  }

  Inventory(CaStorage storage, CertificateArchive archive, Path journal) {
    this.archive = archive;
    this.storage = storage;
    this.directory = journal.resolve(FOLDER);
  }

  static String folderOf(Ring.KeySet key, CertificateType type) {
    return key.serial() + (type == CertificateType.SSH ? "ssh" : "issued");
  }

  /** Returns the serial in hexadecimal, or its hash if it is negative or too long for a name. */
  static String nameOf(BigInteger serial) {
    String hex = serial.toString(16);
    return serial.signum() >= 0 && hex.length() <= SERIAL_DIGITS_MAX
        ? hex
        : "h" + Octets.of(serial.toByteArray()).sha256().hex();
  }

  void store(Ring.KeySet key, CertificateType type, String name, CaEntry entry) throws IOException {
    String folder = folderOf(key, type);
    byte[] stored = entry.encode();
    // The index comes first, because a write that fails may still have happened.
    synchronized (storing) {
      index(folder).add(name, row(type, stored));
      storage.write(folder, name, stored);
      damaged.remove(List.of(folder, name));
    }
  }

  /** Reads an entry of the storage, and notes any damage, so that a device's copy replaces it. */
  Optional<byte[]> live(String folder, String name) throws IOException {
    Optional<byte[]> stored = storage.read(folder, name);
    if (stored.filter(CaEntry::isDamaged).isEmpty()) {
      damaged.remove(List.of(folder, name));
    } else if (damaged.add(List.of(folder, name))) {
      damageFound.incrementAndGet();
      LOG.warn("CA entry {}/{} is damaged: the devices are asked for their copies", folder, name);
    }
    return stored;
  }

  boolean wasFoundDamaged(String folder, String name) {
    return damaged.contains(List.of(folder, name));
  }

  /** Returns how often a damaged entry was newly found. */
  int damageFound() {
    return damageFound.get();
  }

  /** Notes that entries were written to the storage in another way. */
  void imported() {
    imports.incrementAndGet();
    archive.imported();
  }

  /** Ends any indexing. What it has written is kept for the next start. */
  void stop() {
    stopped = true;
  }

  void requireRunning() throws InterruptedIOException {
    if (stopped) {
      throw new InterruptedIOException("the coordinator is stopping");
    }
  }

  /** Reads a certificate's entry. The storage comes first, because an entry moves from there. */
  Optional<byte[]> stored(String folder, String name) throws IOException {
    Optional<byte[]> live = live(folder, name);
    return live.isPresent()
        ? live
        : archive.copies(folder, name).stream().findFirst().map(Octets::toByteArray);
  }

  Optional<CaEntry> read(String folder, String name) throws IOException {
    Optional<byte[]> stored = stored(folder, name);
    return stored.isEmpty() ? Optional.empty() : Optional.of(decoded(folder, name, stored.get()));
  }

  private static CaEntry decoded(String folder, String name, byte[] stored) throws IOException {
    return CaEntry.decode("CA entry " + folder + "/" + name, stored);
  }

  private Optional<CaEntry> unarchived(String folder, String name) throws IOException {
    Optional<byte[]> stored = live(folder, name);
    return stored.isEmpty() ? Optional.empty() : Optional.of(decoded(folder, name, stored.get()));
  }

  private Optional<CaEntry> bySerial(String folder, String name) throws IOException {
    Optional<byte[]> stored = stored(folder, name);
    try {
      return stored.isEmpty() ? Optional.empty() : Optional.of(decoded(folder, name, stored.get()));
    } catch (IOException e) {
      throw new Damaged(e);
    }
  }

  /**
   * Returns a page of at most {@code limit} certificates and about 1 MiB. A search for serial
   * numbers needs no index, so it never waits for one. It also finds archived certificates, as does
   * a search that states the earliest end of validity.
   *
   * @param after {@link Page#next} of the previous page; empty for the first
   * @throws CertificateArchive.Unavailable if that end reaches into a file that cannot be read
   */
  public Page search(Ring.KeySet key, CertificateQuery query, String after, int limit)
      throws IOException {
    String folder = folderOf(key, query.type());
    Filling page = new Filling(after, limit);
    if (!query.serials().isEmpty()) {
      searchNames(folder, query, page);
      return page.finished();
    }
    if (!after.startsWith(IN_ARCHIVE)) {
      synchronized (indexing) {
        catchUp(folder, query.type());
        searchNames(folder, query, page);
      }
    }
    if (query.expiresAfter() != Long.MIN_VALUE) {
      searchArchive(folder, query, page);
    }
    return page.finished();
  }

  /** A page that is being filled, in the order of the certificates' positions. */
  private static final class Filling {
    private final List<Issued> found = new ArrayList<>();
    private final int limit;
    private String last;
    private int bytes;
    private boolean more;

    Filling(String after, int limit) {
      this.last = after;
      this.limit = limit;
    }

    /** Is called for each further candidate. */
    boolean hasRoom() {
      more = found.size() == limit || bytes >= PAGE_BYTES;
      return !more;
    }

    void pass(String position, Optional<Issued> match) {
      last = position;
      match.ifPresent(found::add);
      bytes += match.map(issued -> issued.entry().der().length()).orElse(0);
    }

    Page finished() {
      return new Page(found, more ? Optional.of(last) : Optional.empty());
    }
  }

  private void searchNames(String folder, CertificateQuery query, Filling page) throws IOException {
    List<String> names;
    do {
      names = candidates(folder, query, page.last, page.limit + 1);
      for (String name : names) {
        if (!page.hasRoom()) {
          return;
        }
        Optional<CaEntry> entry =
            query.serials().isEmpty() ? unarchived(folder, name) : bySerial(folder, name);
        page.pass(name, matching(folder, name, entry, query));
      }
    } while (names.size() > page.limit);
  }

  private void searchArchive(String folder, CertificateQuery query, Filling page)
      throws IOException {
    List<Long> terms = IndexRow.termsOf(query);
    for (String id : archive.filesReaching(folder, query.expiresAfter())) {
      if (page.more || position(id, Integer.MAX_VALUE).compareTo(page.last) <= 0) {
        continue;
      }
      ArchiveFile file = archive.file(folder, id);
      Map<String, IndexRow> corrected =
          query.type() == CertificateType.X509 && !query.subjectKeys().isEmpty()
              ? archive.correctedRows(file)
              : Map.of();
      List<ArchiveFile.Item> items = file.items();
      for (int at = 0; at < items.size(); at++) {
        ArchiveFile.Item item = items.get(at);
        String name = item.name();
        // For a while a certificate is in the storage too, and after a restore in two files.
        if (corrected.getOrDefault(name, item.row()).mayMatch(query, terms)
            && position(id, at).compareTo(page.last) > 0
            && archive.filesWith(folder, name).indexOf(id) == 0
            && storage.read(folder, name).isEmpty()) {
          if (!page.hasRoom()) {
            return;
          }
          page.pass(position(id, at), matching(folder, name, Optional.of(item.entry()), query));
        }
      }
    }
  }

  private static String position(String file, int item) {
    return IN_ARCHIVE + file + HexFormat.of().toHexDigits(item);
  }

  /** Returns, in order, the names of the entries in the storage that may have expired at a time. */
  Set<String> expiredAt(String folder, CertificateType type, Instant time) throws IOException {
    synchronized (indexing) {
      catchUp(folder, type);
      return new TreeSet<>(
          index(folder)
              .candidates(CertificateQuery.all(type).expiredAt(time), "", Integer.MAX_VALUE));
    }
  }

  /** Takes entries that have left the storage out of the index. */
  void forget(String folder, CertificateType type, Set<String> names) throws IOException {
    synchronized (indexing) {
      synchronized (storing) {
        compared.remove(folder);
        index(folder).drop(names);
      }
      catchUp(folder, type);
    }
  }

  private List<String> candidates(String folder, CertificateQuery query, String after, int most) {
    return query.serials().isEmpty()
        ? index(folder).candidates(query, after, most)
        : query.serials().stream()
            .map(Inventory::nameOf)
            .filter(name -> name.compareTo(after) > 0)
            .sorted()
            .limit(most)
            .toList();
  }

  private static Optional<Issued> matching(
      String folder, String name, Optional<CaEntry> entry, CertificateQuery query)
      throws IOException {
    if (entry.isEmpty()) {
      return Optional.empty();
    }
    try {
      CertificateFacts facts = query.type().facts(entry.get().der());
      return entry.filter(one -> query.matches(facts)).map(one -> new Issued(facts.serial(), one));
    } catch (IllegalArgumentException e) {
      throw new IOException("CA entry %s/%s: %s".formatted(folder, name, e.getMessage()), e);
    }
  }

  /** Brings a folder's index up to date. If that is interrupted, the next call continues. */
  void catchUp(String folder, CertificateType type) throws IOException {
    synchronized (indexing) {
      compare(folder, type);
    }
  }

  String generation(String folder) throws IOException {
    return imports.get() + " " + storage.generation(folder);
  }

  private void compare(String folder, CertificateType type) throws IOException {
    String state = generation(folder);
    if (state.equals(compared.get(folder))) {
      return;
    }
    FolderIndex index = index(folder);
    Predicate<String> known = index.known();
    storage.forEachName(
        folder,
        name -> {
          requireRunning();
          if (!known.test(name)) {
            live(folder, name).ifPresent(stored -> index.add(name, row(type, stored)));
          }
        });
    compared.put(folder, state);
  }

  static Optional<IndexRow> row(CertificateType type, byte[] stored) {
    return IndexRow.of(stored, type::facts);
  }

  private FolderIndex index(String folder) {
    return indexes.computeIfAbsent(folder, name -> new FolderIndex(directory.resolve(name)));
  }
}
