package io.countersign.coordinator.internal.ca;

import io.countersign.protocol.internal.inventory.CertificateQuery;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.internal.io.FileAccess;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

/**
 * The index of {@link #ROWS} certificates, in the order of their entries' names. It is immutable,
 * and takes no heap once it is mapped from its file.
 *
 * <p>It holds a CRC-32C of the rest, the version, the latest end of validity, each row's end, the
 * offsets of the names, the sorted terms with a row in their low bits, and the names.
 */
final class IndexSegment {
  static final int VERSION = 2;

  /** A power of two. */
  static final int ROWS = 1024;

  private static final int LATEST = 2 * Integer.BYTES;
  private static final int ENDS = LATEST + Long.BYTES;
  private static final int OFFSETS = ENDS + ROWS * Long.BYTES;
  private static final int TERMS = OFFSETS + (ROWS + 1) * Integer.BYTES;

  private final ByteBuffer bytes;

  private IndexSegment(ByteBuffer bytes) {
    this.bytes = bytes;
  }

  /**
   * @param byName exactly {@link #ROWS} rows
   */
  static IndexSegment of(SortedMap<String, IndexRow> byName) {
    List<IndexRow> rows = List.copyOf(byName.values());
    long[] terms =
        IntStream.range(0, ROWS)
            .boxed()
            .flatMapToLong(row -> rows.get(row).terms().map(term -> term | row))
            .sorted()
            .toArray();
    byte[] names = String.join("", byName.keySet()).getBytes(StandardCharsets.US_ASCII);
    int offset = TERMS + terms.length * Long.BYTES;
    ByteBuffer out = ByteBuffer.allocate(offset + names.length).putInt(0).putInt(VERSION);
    out.putLong(rows.stream().mapToLong(IndexRow::notAfter).max().orElseThrow());
    rows.forEach(row -> out.putLong(row.notAfter()));
    for (String name : byName.keySet()) {
      out.putInt(offset);
      offset += name.length();
    }
    out.putInt(offset);
    for (long term : terms) {
      out.putLong(term);
    }
    out.put(names);
    return new IndexSegment(out.putInt(0, checksum(out)));
  }

  /** Maps a file, unless it is damaged or of another version. */
  static Optional<IndexSegment> read(Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(file)) {
      if (channel.size() < TERMS || channel.size() > Integer.MAX_VALUE) {
        return Optional.empty();
      }
      ByteBuffer bytes = channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size());
      return bytes.getInt(0) == checksum(bytes) && bytes.getInt(Integer.BYTES) == VERSION
          ? Optional.of(new IndexSegment(bytes))
          : Optional.empty();
    }
  }

  /** Stores this segment, and returns it as mapped from its file. */
  IndexSegment write(Path directory) throws IOException {
    Files.createDirectories(directory, FileAccess.privateDirectory(directory));
    Path file = fileIn(directory);
    DurableFiles.replace(file, content());
    return read(file).orElseThrow(() -> new IOException(file + " is not as it was written"));
  }

  void delete(Path directory) throws IOException {
    Files.deleteIfExists(fileIn(directory));
  }

  private Path fileIn(Path directory) {
    return directory.resolve(Octets.of(content()).sha256().hex().substring(0, 16));
  }

  private byte[] content() {
    byte[] content = new byte[bytes.limit()];
    bytes.get(0, content);
    return content;
  }

  private static int checksum(ByteBuffer bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.slice(Integer.BYTES, bytes.limit() - Integer.BYTES));
    return (int) crc.getValue();
  }

  String name(int row) {
    byte[] name = new byte[offset(row + 1) - offset(row)];
    bytes.get(offset(row), name);
    return new String(name, StandardCharsets.US_ASCII);
  }

  /**
   * Offers, in order, the names beyond {@code after} whose end the query allows.
   *
   * @param terms a row must have one of them, if there are any; each has its own order
   * @param taker returns false if it wants no later name
   */
  void search(CertificateQuery query, List<Long> terms, String after, Predicate<String> taker) {
    if (bytes.getLong(LATEST) < query.expiresAfter()) {
      return;
    }
    int first = after.isEmpty() ? 0 : first(ROWS, row -> name(row).compareTo(after) > 0);
    IntPredicate goesOn =
        row -> !query.allowsEnd(bytes.getLong(ENDS + row * Long.BYTES)) || taker.test(name(row));
    if (terms.isEmpty()) {
      for (int row = first; row < ROWS && goesOn.test(row); row++) {}
    } else if (first < ROWS) {
      int count = (offset(0) - TERMS) / Long.BYTES;
      for (long term : terms) {
        for (int at = first(count, index -> term(index) >= (term | first));
            at < count && (term(at) & -ROWS) == term && goesOn.test((int) (term(at) - term));
            at++) {}
      }
    }
  }

  private long term(int index) {
    return bytes.getLong(TERMS + index * Long.BYTES);
  }

  private int offset(int row) {
    return bytes.getInt(OFFSETS + row * Integer.BYTES);
  }

  /** Returns the lowest index for which a monotonic condition holds, or {@code count}. */
  static int first(int count, IntPredicate holds) {
    int low = 0;
    for (int high = count; low < high; ) {
      int middle = (low + high) >>> 1;
      if (holds.test(middle)) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }
}
