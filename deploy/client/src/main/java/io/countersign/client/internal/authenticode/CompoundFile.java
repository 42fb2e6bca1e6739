package io.countersign.client.internal.authenticode;

import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Reads the container of an MSI, as [MS-CFB] defines it. Opening it checks every chain. */
final class CompoundFile {
  private static final long MAGIC = 0xd0cf11e0a1b11ae1L;

  // Offsets in the header.
  private static final int SECTOR_SHIFT = 30;
  private static final int MINI_SHIFT = 32;
  private static final int TABLE_SECTORS = 44;
  private static final int DIRECTORY_START = 48;
  private static final int MINI_LIMIT = 56;
  private static final int MINI_TABLE_START = 60;
  private static final int INDEX_START = 68;
  private static final int INDEX = 76;
  private static final int HEADER_BYTES = 512;

  // Offsets in a directory entry.
  private static final int NAME_LENGTH = 64;
  private static final int TYPE = 66;
  private static final int LEFT = 68;
  private static final int RIGHT = 72;
  private static final int CHILD = 76;
  private static final int CLASS_ID = 80;
  private static final int START = 116;
  private static final int SIZE = 120;
  private static final int ENTRY_BYTES = 128;

  private static final int STORAGE = 1;
  private static final int STREAM = 2;
  private static final int NO_ENTRY = -1;
  private static final int MINI_BYTES = 64;
  private static final int MINI_BELOW = 4096;
  private static final int MAX_DEPTH = 32;

  /** Enough for 2.5 GiB in sectors of 512 bytes. */
  private static final int MAX_TABLE_BYTES = 20 * 1024 * 1024;

  private static final int MAX_DIRECTORY_BYTES = 8 * 1024 * 1024;

  sealed interface Node {}

  /** Receives ranges of the file's bytes. */
  interface Ranges {
    void accept(long from, long until) throws IOException;
  }

  record Data(int start, long size) implements Node {}

  /**
   * A directory in the container. Its children are keyed by their UTF-16LE names as hex, which
   * sorts as Authenticode does.
   */
  record Storage(Octets classId, NavigableMap<String, Node> children) implements Node {}

  private final FileBytes file;
  private final int sectorBytes;
  private final SectorTable table;
  private final SectorTable miniTable;
  private final ByteBuffer directory;
  private final BitSet visited = new BitSet();

  /** The sectors that are divided into mini sectors, which hold the short streams. */
  private final int[] miniStore;

  private final Storage root;

  CompoundFile(FileBytes file) throws IOException {
    this.file = file;
    ByteBuffer header = file.read(0, HEADER_BYTES);
    int shift = header.getShort(SECTOR_SHIFT);
    file.require(
        (shift == 9 || shift == 12)
            && header.getShort(MINI_SHIFT) == 6
            && header.getInt(MINI_LIMIT) == MINI_BELOW,
        "its sectors have an unknown size");
    sectorBytes = 1 << shift;
    table = readTable(header);
    directory = readChain(header.getInt(DIRECTORY_START));
    ByteBuffer top = entry(0);
    Data mini = data(top);
    long count = mini.size() == 0 ? 0 : table.claimChain(mini.start());
    miniStore = IntStream.iterate(mini.start(), table::next).limit(count).toArray();
    ByteBuffer miniEntries = readChain(header.getInt(MINI_TABLE_START));
    miniTable = new SectorTable(file, miniEntries, count * sectorBytes / MINI_BYTES);
    root = storage(top, 0);
    file.copy(offset(table.end()), file.size(), this::requireZeros);
  }

  /** Returns the sectors that hold data and are in no chain. Editing a file leaves such sectors. */
  BitSet leftovers() throws IOException {
    BitSet found = new BitSet();
    ByteBuffer zeros = ByteBuffer.allocate(sectorBytes);
    for (int sector = 0; sector < table.end(); sector++) {
      if (!table.isClaimed(sector) && !file.read(offset(sector), sectorBytes).equals(zeros)) {
        found.set(sector);
      }
    }
    return found;
  }

  /** Writes zeros over the free sectors in a copy of this file. */
  void eraseFreeSectors(FileChannel copy) throws IOException {
    for (int sector : leftovers().stream().filter(table::isFree).toArray()) {
      ByteBuffer zeros = ByteBuffer.allocate(sectorBytes);
      while (zeros.hasRemaining()) {
        copy.write(zeros, offset(sector) + zeros.position());
      }
    }
  }

  private void requireZeros(ByteBuffer rest) {
    while (rest.hasRemaining()) {
      if (rest.get() != 0) {
        throw file.refused(
            "has data after its last sector, which no signature covers",
            "get the original file, or build it again");
      }
    }
  }

  static boolean recognises(byte[] head) {
    return head.length >= Long.BYTES && ByteBuffer.wrap(head).getLong() == MAGIC;
  }

  Storage root() {
    return root;
  }

  /**
   * Reads the allocation table. The index of its sectors starts in the header, and goes on in a
   * chain.
   */
  private SectorTable readTable(ByteBuffer header) throws IOException {
    long size = Integer.toUnsignedLong(header.getInt(TABLE_SECTORS)) * sectorBytes;
    file.require(size <= Math.min(file.size(), MAX_TABLE_BYTES), "it lists too many sectors");
    ByteBuffer entries = ByteBuffer.allocate((int) size);
    List<Integer> own = new ArrayList<>();
    ByteBuffer index = header.position(INDEX);
    int nextIndex = header.getInt(INDEX_START);
    while (entries.hasRemaining()) {
      if (!index.hasRemaining()) {
        own.add(nextIndex);
        index = file.read(offset(nextIndex), sectorBytes);
        nextIndex = index.getInt(sectorBytes - Integer.BYTES);
        index.limit(sectorBytes - Integer.BYTES);
      }
      int sector = index.getInt();
      own.add(sector);
      entries.put(file.read(offset(sector), sectorBytes));
    }
    SectorTable read = new SectorTable(file, entries.flip(), (file.size() - 1) / sectorBytes);
    own.forEach(read::claim);
    return read;
  }

  private ByteBuffer readChain(int first) throws IOException {
    long size = table.claimChain(first) * sectorBytes;
    file.require(size <= MAX_DIRECTORY_BYTES, "it lists too many streams");
    ByteBuffer all = ByteBuffer.allocate((int) size);
    locateSectors(new Data(first, size), (from, until) -> file.copy(from, until, all::put));
    return all.flip();
  }

  private ByteBuffer entry(int index) {
    file.require(
        index >= 0 && index < directory.limit() / ENTRY_BYTES && !visited.get(index),
        "its directory is no tree");
    visited.set(index);
    return directory.slice(index * ENTRY_BYTES, ENTRY_BYTES).order(ByteOrder.LITTLE_ENDIAN);
  }

  private Storage storage(ByteBuffer own, int depth) {
    file.require(depth < MAX_DEPTH, "its directory is too deep");
    NavigableMap<String, Node> children = new TreeMap<>();
    Deque<Integer> open = new ArrayDeque<>(List.of(own.getInt(CHILD)));
    while (!open.isEmpty()) {
      int index = open.pop();
      if (index != NO_ENTRY) {
        ByteBuffer entry = entry(index);
        open.push(entry.getInt(LEFT));
        open.push(entry.getInt(RIGHT));
        Node child = entry.get(TYPE) == STORAGE ? storage(entry, depth + 1) : stream(entry);
        file.require(children.put(name(entry), child) == null, "two streams have one name");
      }
    }
    byte[] classId = new byte[16];
    own.get(CLASS_ID, classId);
    return new Storage(Octets.of(classId), children);
  }

  private String name(ByteBuffer entry) {
    int length = entry.getShort(NAME_LENGTH) - Character.BYTES;
    file.require(length > 0 && length < NAME_LENGTH && length % 2 == 0, "a name is malformed");
    byte[] name = new byte[length];
    entry.get(0, name);
    return HexFormat.of().formatHex(name);
  }

  private Data stream(ByteBuffer entry) {
    Data data = data(entry);
    file.require(entry.get(TYPE) == STREAM && data.size() >= 0, "a stream is malformed");
    if (data.size() > 0) {
      long room =
          data.size() < MINI_BELOW
              ? miniTable.claimChain(data.start()) * MINI_BYTES
              : table.claimChain(data.start()) * sectorBytes;
      file.require(data.size() <= room, "a stream is cut");
    }
    return data;
  }

  /**
   * Returns an entry's first sector and size. With small sectors, the size's upper half may hold
   * anything.
   */
  private Data data(ByteBuffer entry) {
    long size = entry.getLong(SIZE);
    return new Data(entry.getInt(START), sectorBytes == HEADER_BYTES ? size & 0xffff_ffffL : size);
  }

  void copy(Data data, Consumer<ByteBuffer> sink) throws IOException {
    locate(data, (from, until) -> file.copy(from, until, sink));
  }

  /** Passes on the ranges that hold a stream, in its order. */
  void locate(Data data, Ranges ranges) throws IOException {
    if (data.size() >= MINI_BELOW) {
      locateSectors(data, ranges);
      return;
    }
    int perSector = sectorBytes / MINI_BYTES;
    int mini = data.start();
    for (long left = data.size(); left > 0; left -= MINI_BYTES) {
      long from = offset(miniStore[mini / perSector]) + (long) (mini % perSector) * MINI_BYTES;
      ranges.accept(from, from + Math.min(left, MINI_BYTES));
      mini = miniTable.next(mini);
    }
  }

  /** Makes one range of each run of adjacent sectors. */
  private void locateSectors(Data data, Ranges ranges) throws IOException {
    int sector = data.start();
    long left = data.size();
    while (left > 0) {
      long from = offset(sector);
      while (table.next(sector) == sector + 1) {
        sector++;
      }
      long length = Math.min(left, offset(sector + 1) - from);
      ranges.accept(from, from + length);
      left -= length;
      sector = table.next(sector);
    }
  }

  private long offset(int sector) {
    return (Integer.toUnsignedLong(sector) + 1) * sectorBytes;
  }
}
