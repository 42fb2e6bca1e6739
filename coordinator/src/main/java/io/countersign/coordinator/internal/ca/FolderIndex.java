package io.countersign.coordinator.internal.ca;

import io.countersign.protocol.internal.inventory.CertificateQuery;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The index of one folder of certificates: a file for each full {@link IndexSegment}, and the rows
 * since then on the heap. It may name entries that do not exist or do not match. No failure of its
 * directory reaches a caller, since what is lost there is read from the entries again. Thread-safe.
 */
final class FolderIndex {
  private static final Logger LOG = LoggerFactory.getLogger(FolderIndex.class);

  private final Path directory;
  private final List<IndexSegment> segments = new ArrayList<>();
  private final TreeMap<String, IndexRow> newest = new TreeMap<>();

  /** They match every search, so that none passes over a damaged entry in silence. */
  private final TreeSet<String> unreadable = new TreeSet<>();

  FolderIndex(Path directory) {
    this.directory = directory;
    if (!Files.isDirectory(directory)) {
      return;
    }
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.toList()) {
        Optional<IndexSegment> segment = IndexSegment.read(file);
        if (segment.isPresent()) {
          segments.add(segment.get());
        } else {
          Files.delete(file);
        }
      }
    } catch (IOException | UncheckedIOException e) {
      LOG.warn("a part of {} cannot be read, and is built again: {}", directory, Causes.of(e));
    }
  }

  /**
   * @param row empty for an entry that cannot be read
   */
  synchronized void add(String name, Optional<IndexRow> row) {
    if (row.isEmpty()) {
      unreadable.add(name);
      return;
    }
    unreadable.remove(name);
    newest.put(name, row.get());
    if (newest.size() == IndexSegment.ROWS) {
      IndexSegment full = IndexSegment.of(newest);
      newest.clear();
      try {
        segments.add(full.write(directory));
      } catch (IOException e) {
        LOG.warn("{} cannot be written, so the index stays in memory: {}", directory, Causes.of(e));
        segments.add(full);
      }
    }
  }

  /** Drops the rows of these names, and with them all others of their segments. */
  synchronized void drop(Set<String> names) {
    newest.keySet().removeAll(names);
    unreadable.removeAll(names);
    for (IndexSegment segment : List.copyOf(segments)) {
      if (IntStream.range(0, IndexSegment.ROWS).mapToObj(segment::name).anyMatch(names::contains)) {
        segments.remove(segment);
        try {
          segment.delete(directory);
        } catch (IOException e) {
          LOG.warn("an outdated part of {} cannot be deleted: {}", directory, Causes.of(e));
        }
      }
    }
  }

  /** Returns the first names beyond {@code after} that may match, in order. */
  synchronized List<String> candidates(CertificateQuery query, String after, int most) {
    TreeSet<String> found = new TreeSet<>();
    Predicate<String> taker =
        name -> {
          found.add(name);
          return found.size() <= most || !name.equals(found.pollLast());
        };
    List<Long> terms = IndexRow.termsOf(query);
    segments.forEach(segment -> segment.search(query, terms, after, taker));
    for (Map.Entry<String, IndexRow> one : newest.tailMap(after, false).entrySet()) {
      if (one.getValue().mayMatch(query, terms) && !taker.test(one.getKey())) {
        break;
      }
    }
    for (String name : unreadable.tailSet(after, false)) {
      if (!taker.test(name)) {
        break;
      }
    }
    return List.copyOf(found);
  }

  /** Returns a test for the names that have a row now. It takes 8 bytes of heap for each. */
  Predicate<String> known() {
    List<IndexSegment> full;
    Set<String> further;
    synchronized (this) {
      full = List.copyOf(segments);
      further = Set.copyOf(newest.keySet());
    }
    IntFunction<String> nameOf =
        row -> full.get(row / IndexSegment.ROWS).name(row % IndexSegment.ROWS);
    int rows = full.size() * IndexSegment.ROWS;
    // A hash table: the last row of each bucket, and for each row the one before it.
    int[] last = new int[rows + 1];
    int[] previous = new int[rows];
    Arrays.fill(last, -1);
    for (int row = 0; row < rows; row++) {
      int bucket = Math.floorMod(nameOf.apply(row).hashCode(), last.length);
      previous[row] = last[bucket];
      last[bucket] = row;
    }
    return name -> {
      int bucket = Math.floorMod(name.hashCode(), last.length);
      for (int row = last[bucket]; row >= 0; row = previous[row]) {
        if (nameOf.apply(row).equals(name)) {
          return true;
        }
      }
      return further.contains(name);
    };
  }
}
