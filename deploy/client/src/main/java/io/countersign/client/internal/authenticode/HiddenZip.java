package io.countersign.client.internal.authenticode;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Refuses a file that opens as a ZIP or JAR with unsigned content. An MSI's signature covers
 * neither unused space nor the order of sectors. So the directory and each entry that a ZIP reader
 * would find must lie in one run: bytes that are adjacent both in the file and in a signed stream.
 */
final class HiddenZip {
  /** The distance from a file's end within which Java finds a ZIP's last record. */
  private static final int REACH = 66 * 1024;

  private static final int MAX_ENTRIES = 1 << 17;
  private static final int MAX_RUNS = 1 << 19;
  private static final long IN_ZIP64 = 0xffff_ffffL;

  // Each record's marker, the offsets of its fields, and its fixed length.
  private static final int END = 0x06054b50;
  private static final int END_SIZE = 12;
  private static final int END_OFFSET = 16;
  private static final int END_COMMENT = 20;
  private static final int END_BYTES = 22;

  private static final int END64 = 0x06064b50;
  private static final int LOCATOR = 0x07064b50;
  private static final int LOCATOR_OFFSET = 8;
  private static final int LOCATOR_BYTES = 20;

  private static final int ENTRY = 0x02014b50;
  private static final int ENTRY_SIZE = 20;
  private static final int ENTRY_LENGTHS = 28;
  private static final int ENTRY_COMMENT = 32;
  private static final int ENTRY_OFFSET = 42;
  private static final int ENTRY_BYTES = 46;

  private static final int LOCAL = 0x04034b50;
  private static final int LOCAL_LENGTHS = 26;
  private static final int LOCAL_BYTES = 30;

  private final FileBytes file;

  /** The end of each run, by its start. */
  private final NavigableMap<Long, Long> runs = new TreeMap<>();

  private int entries;

  private HiddenZip(FileBytes file) {
    this.file = file;
  }

  static void refuse(FileBytes file, CompoundFile container, CompoundFile.Storage signed)
      throws IOException {
    HiddenZip zip = new HiddenZip(file);
    long start = Math.max(0, file.size() - REACH);
    ByteBuffer tail = file.read(start, (int) (file.size() - start));
    for (int at = 0; at + Integer.BYTES <= tail.limit(); at++) {
      if (tail.getInt(at) == END) {
        if (zip.runs.isEmpty()) {
          zip.addRuns(container, signed);
        }
        zip.checkArchive(start + at);
      }
    }
  }

  /** Returns true if a ZIP's last record and its comment end exactly with the file. */
  static boolean isAtEnd(FileBytes file) throws IOException {
    int length = (int) Math.min(file.size(), REACH);
    ByteBuffer tail = file.read(file.size() - length, length);
    return IntStream.rangeClosed(0, length - END_BYTES)
        .anyMatch(at ->
            tail.getInt(at) == END && at + END_BYTES + tail.getChar(at + END_COMMENT) == length);
  }

  private void addRuns(CompoundFile container, CompoundFile.Storage storage) throws IOException {
    for (CompoundFile.Node child : storage.children().values()) {
      if (child instanceof CompoundFile.Data data) {
        container.locate(data, new StreamRuns());
      } else {
        addRuns(container, (CompoundFile.Storage) child);
      }
    }
  }

  /** Joins the adjacent ranges of one stream. */
  private final class StreamRuns implements CompoundFile.Ranges {
    private long start;
    private long end;

    @Override
    public void accept(long from, long until) {
      if (from != end) {
        start = from;
      }
      end = until;
      runs.put(start, end);
      file.require(runs.size() <= MAX_RUNS, "its streams are in too many pieces");
    }
  }

  private void checkArchive(long end) throws IOException {
    requireRun(end, end + Integer.BYTES);
    if (!has(end, END, END_BYTES)) {
      return;
    }
    long locator = end - LOCATOR_BYTES;
    if (has(locator, LOCATOR, LOCATOR_BYTES)) {
      // An embedded ZIP64 counts from its own start, so it points at no record of the whole file.
      require(
          !has(file.read(locator + LOCATOR_OFFSET, Long.BYTES).getLong(), END64, Integer.BYTES));
    }
    long offset = file.u32(end + END_OFFSET);
    // Java finds the directory by its size, and some other readers by its offset.
    for (long directory : new long[] {end - file.u32(end + END_SIZE), offset}) {
      if (has(directory, ENTRY, ENTRY_BYTES)) {
        require(directory < end);
        requireRun(directory, end + END_BYTES);
        checkEntries(directory, end, directory - offset);
      }
    }
  }

  private void checkEntries(long directory, long end, long base) throws IOException {
    long at = directory;
    while (at < end && has(at, ENTRY, ENTRY_BYTES)) {
      file.require(++entries <= MAX_ENTRIES, "it ends in a ZIP with too many entries");
      long offset = file.u32(at + ENTRY_OFFSET);
      require(offset != IN_ZIP64);
      long local = base + offset;
      // Where tables interrupt an embedded ZIP, the earlier entries cannot be read.
      if (has(local, LOCAL, LOCAL_BYTES)) {
        long data = local + LOCAL_BYTES + nameAndExtra(local + LOCAL_LENGTHS);
        requireRun(local, data + file.u32(at + ENTRY_SIZE));
      }
      at += ENTRY_BYTES + nameAndExtra(at + ENTRY_LENGTHS) + file.u16(at + ENTRY_COMMENT);
    }
  }

  private long nameAndExtra(long lengths) throws IOException {
    return (long) file.u16(lengths) + file.u16(lengths + Short.BYTES);
  }

  private boolean has(long at, int marker, int length) throws IOException {
    return at >= 0 && at <= file.size() - length && file.u32(at) == marker;
  }

  private void requireRun(long from, long until) {
    Map.Entry<Long, Long> run = runs.floorEntry(from);
    require(run != null && until <= run.getValue());
  }

  private void require(boolean signed) {
    if (!signed) {
      throw file.refused(
          "holds a ZIP or JAR in bytes that no signature covers",
          "get the original file, or build it again");
    }
  }
}
