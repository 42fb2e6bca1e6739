package io.countersign.coordinator.internal.history;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.internal.io.FileAccess;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The entries of ended requests in a directory: {@code entries} has one line of JSON for each,
 * {@code index-N} the {@link Segment}s, and {@code checkpoint} says how much of them is durable.
 * After a crash, later data is dropped and read from the journal again. Not thread-safe.
 */
final class HistoryStore implements Closeable {
  static final int VERSION = 1;

  private static final String CHECKPOINT = "checkpoint";

  private final Path folder;
  private final FileChannel entries;

  /** The last one is on the heap and has room. */
  private final List<Segment> segments = new ArrayList<>();

  private Checkpoint checkpoint;

  /**
   * @param length of {@code entries}, in bytes
   * @param position up to which the journal is read
   * @param archives those that are read whole, each as NAME/SIZE
   */
  record Checkpoint(int version, long length, String position, List<String> archives) {
    static final Checkpoint NONE = new Checkpoint(VERSION, 0, "", List.of());
  }

  /** An entry, and its number in the order of arrival. */
  record Row(long number, HistoryEntry entry) {}

  /** The conditions that the index tests. The times are inclusive. */
  record Search(List<Terms.AnyOf> terms, long since, long until) {}

  /** Opens or creates a store. One that is of another version or cut short starts empty. */
  static HistoryStore open(Path folder) throws IOException {
    Files.createDirectories(folder, FileAccess.privateDirectory(folder));
    Path file = folder.resolve("entries");
    FileChannel entries =
        FileChannel.open(
            file,
            Set.of(StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE),
            FileAccess.privateFile(file));
    boolean opened = false;
    try {
      HistoryStore store = new HistoryStore(folder, entries);
      store.load();
      opened = true;
      return store;
    } finally {
      if (!opened) {
        entries.close();
      }
    }
  }

  private HistoryStore(Path folder, FileChannel entries) throws IOException {
    this.folder = folder;
    this.entries = entries;
    Checkpoint stored = stored(folder.resolve(CHECKPOINT));
    this.checkpoint =
        stored.version() == VERSION && stored.length() <= entries.size() ? stored : Checkpoint.NONE;
  }

  /** Returns {@link Checkpoint#archives} of a store without opening it. */
  static List<String> archivesRead(Path folder) throws IOException {
    return stored(folder.resolve(CHECKPOINT)).archives();
  }

  private static Checkpoint stored(Path file) throws IOException {
    try {
      return Files.exists(file)
          ? Json.read(CHECKPOINT, Files.readAllBytes(file), Checkpoint.class)
          : Checkpoint.NONE;
    } catch (EvidenceException damaged) {
      return Checkpoint.NONE;
    }
  }

  private void load() throws IOException {
    if (checkpoint.length() == 0) {
      Files.deleteIfExists(folder.resolve(CHECKPOINT));
    }
    entries.truncate(checkpoint.length());
    long end = 0;
    for (Optional<Segment> next = durable(0); next.isPresent(); next = durable(segments.size())) {
      segments.add(next.get());
      end = next.get().end();
    }
    // Those beyond the checkpoint index entries that are gone.
    for (int number = segments.size(); Files.deleteIfExists(file(number)); number++) {}
    segments.add(new Segment(end));
    // Latin-1 keeps the bytes as they are. Closing the reader would close the channel.
    BufferedReader lines =
        new BufferedReader(Channels.newReader(entries.position(end), StandardCharsets.ISO_8859_1));
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      index(parsed(line.getBytes(StandardCharsets.ISO_8859_1)), line.length() + 1);
    }
  }

  private Optional<Segment> durable(int number) throws IOException {
    return Segment.read(file(number)).filter(segment -> segment.end() <= checkpoint.length());
  }

  private Path file(int segment) {
    return folder.resolve("index-" + segment);
  }

  private Segment last() {
    return segments.get(segments.size() - 1);
  }

  long size() {
    return (segments.size() - 1L) * Segment.ROWS + last().rows();
  }

  Checkpoint checkpoint() {
    return checkpoint;
  }

  /** Makes the entries durable, and with them the progress that they stand for. */
  void commit(String position, List<String> archives) throws IOException {
    Checkpoint next = new Checkpoint(VERSION, last().end(), position, List.copyOf(archives));
    if (!next.equals(checkpoint)) {
      entries.force(false);
      DurableFiles.replace(folder.resolve(CHECKPOINT), Json.write(next));
      checkpoint = next;
    }
  }

  /** Appends an entry. After a failure, the store must be opened again. */
  void add(HistoryEntry entry) throws IOException {
    byte[] json = Json.write(entry);
    ByteBuffer line = ByteBuffer.allocate(json.length + 1).put(json).put((byte) '\n').flip();
    while (line.hasRemaining()) {
      entries.write(line, last().end() + line.position());
    }
    index(entry, line.limit());
  }

  private void index(HistoryEntry entry, int length) throws IOException {
    last().add(entry, length);
    if (last().rows() == Segment.ROWS) {
      int number = segments.size() - 1;
      segments.set(number, last().write(file(number)));
      segments.add(new Segment(last().end()));
    }
  }

  /** Returns a request's latest entry that ended within these times; for a slice, its last. */
  Optional<Row> find(String id, long since, long until) throws IOException {
    Search search = new Search(List.of(Terms.hash(id)), since, until);
    Predicate<HistoryEntry> same =
        entry ->
            (entry.id().equals(id) || entry.journalId().equals(id))
                && since <= entry.ended()
                && entry.ended() <= until;
    return before(size(), search, same, 1).stream().findFirst();
  }

  /** Returns up to {@code most} matching rows with a lower number, the latest first. */
  List<Row> before(long number, Search search, Predicate<HistoryEntry> matches, int most)
      throws IOException {
    List<Row> found = new ArrayList<>();
    for (long top = number - 1; top >= 0 && found.size() < most; ) {
      Segment segment = segments.get((int) (top / Segment.ROWS));
      int row = (int) (top % Segment.ROWS);
      if (!segment.overlaps(search.since(), search.until())) {
        top -= row + 1;
        continue;
      }
      int block = row / Segment.BLOCK;
      int highest = row % Segment.BLOCK;
      long candidates = segment.candidates(block, search.terms(), search.since(), search.until());
      for (int bit = highest; candidates != 0 && bit >= 0 && found.size() < most; bit--) {
        if ((candidates >>> bit & 1) != 0) {
          HistoryEntry entry = read(segment, block * Segment.BLOCK + bit);
          if (matches.test(entry)) {
            found.add(new Row(top - highest + bit, entry));
          }
        }
      }
      top -= highest + 1;
    }
    return found;
  }

  private HistoryEntry read(Segment segment, int row) throws IOException {
    long start = segment.offset(row);
    ByteBuffer line = ByteBuffer.allocate((int) (segment.offset(row + 1) - start));
    while (line.hasRemaining() && entries.read(line, start + line.position()) >= 0) {}
    return parsed(line.array());
  }

  private HistoryEntry parsed(byte[] line) throws IOException {
    try {
      return Json.read("entry", line, HistoryEntry.class);
    } catch (EvidenceException e) {
      Files.deleteIfExists(folder.resolve(CHECKPOINT));
      throw new IOException(folder + " is damaged, and is built again: " + e.getMessage());
    }
  }

  @Override
  public void close() throws IOException {
    entries.close();
  }
}
