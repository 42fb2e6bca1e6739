package io.countersign.client.internal.rpm;

import io.countersign.client.FormatException;
import java.nio.ByteBuffer;
import java.nio.IntBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Parses and encodes the table that both headers of an RPM package use: a magic number, two
 * lengths, an index and the values. The first entry marks the region, and its value repeats the
 * number of entries.
 */
final class TagTable {
  /** The length of the part before the index, and of each entry. */
  static final int ROW = 16;

  static final int INT32 = 4;
  static final int STRING = 6;
  static final int BINARY = 7;
  static final int STRINGS = 8;

  private static final long MAGIC = 0x8eade801_00000000L;
  private static final int MOST_ENTRIES = 0xffff;

  /** The bytes of one element, by type. Strings have 0, and end with a zero byte. */
  private static final int[] WIDTHS = {0, 1, 1, 2, 4, 8, 0, 1, 0, 0};

  record Value(int type, int count, ByteBuffer data) {
    static Value binary(byte[] bytes) {
      return new Value(BINARY, bytes.length, ByteBuffer.wrap(bytes));
    }

    byte[] bytes() {
      byte[] bytes = new byte[data.limit()];
      data.get(0, bytes);
      return bytes;
    }
  }

  private final int region;
  private final NavigableMap<Integer, Value> values = new TreeMap<>();

  /**
   * @param region the tag of the first entry
   * @throws FormatException with a clause about the package, if the table is malformed
   */
  TagTable(byte[] bytes, int region) {
    this.region = region;
    require(length(bytes) == bytes.length);
    ByteBuffer all = ByteBuffer.wrap(bytes);
    int start = ROW + ROW * all.getInt(Long.BYTES);
    ByteBuffer store = all.slice(start, bytes.length - start);
    require(all.position(ROW).getInt() == region);
    int end = 0;
    for (all.position(2 * ROW); all.position() < start; ) {
      int tag = all.getInt();
      int type = all.getInt();
      int offset = all.getInt();
      int count = all.getInt();
      require(tag > region && type > 0 && type < WIDTHS.length && count > 0);
      require(offset >= end && offset == aligned(offset, type) && (type != STRING || count == 1));
      end = end(store, type, offset, count);
      // Refuse a repeated tag: an approver could be shown one value while rpm uses the other.
      require(values.put(tag, new Value(type, count, store.slice(offset, end - offset))) == null);
    }
  }

  TagTable(TagTable other) {
    this.region = other.region;
    values.putAll(other.values);
  }

  /** Returns the length of the table that begins with these bytes. */
  static long length(byte[] start) {
    ByteBuffer in = ByteBuffer.wrap(start);
    require(start.length >= ROW && in.getLong() == MAGIC);
    int entries = in.getInt();
    require(entries > 0 && entries <= MOST_ENTRIES);
    return ROW * (entries + 1L) + Integer.toUnsignedLong(in.getInt());
  }

  private static int end(ByteBuffer store, int type, int offset, int count) {
    long end = offset + (long) count * WIDTHS[type];
    for (int strings = WIDTHS[type] == 0 ? count : 0; strings > 0; end++) {
      require(end < store.limit());
      strings -= store.get((int) end) == 0 ? 1 : 0;
    }
    require(end <= store.limit());
    return (int) end;
  }

  private static int aligned(int offset, int type) {
    return offset + Math.floorMod(-offset, Math.max(1, WIDTHS[type]));
  }

  private static void require(boolean holds) {
    if (!holds) {
      throw new FormatException("a header is malformed");
    }
  }

  boolean has(int tag) {
    return values.containsKey(tag);
  }

  /** Returns a tag's value, if present. A value of another type is refused as malformed. */
  Optional<Value> get(int tag, int type) {
    Value value = values.get(tag);
    require(value == null || value.type() == type);
    return Optional.ofNullable(value);
  }

  /** Returns a string, or several with zero bytes between them. */
  Optional<String> text(int tag, int type) {
    return get(tag, type)
        .map(Value::bytes)
        .map(bytes -> new String(bytes, 0, bytes.length - 1, StandardCharsets.ISO_8859_1));
  }

  Optional<Long> number(int tag) {
    return get(tag, INT32).map(value -> Integer.toUnsignedLong(value.data().getInt(0)));
  }

  /** Returns the strings of a tag of any string type, with a character for each byte. */
  List<String> strings(int tag) {
    Value value = values.get(tag);
    if (value == null) {
      return List.of();
    }
    require(WIDTHS[value.type()] == 0);
    return List.of(text(tag, value.type()).orElseThrow().split("\0", -1));
  }

  int[] numbers(int tag) {
    IntBuffer data =
        get(tag, INT32).map(value -> value.data().asIntBuffer()).orElse(IntBuffer.allocate(0));
    int[] numbers = new int[data.limit()];
    data.get(numbers);
    return numbers;
  }

  void put(int tag, Value value) {
    values.put(tag, value);
  }

  void remove(int... tags) {
    Arrays.stream(tags).forEach(values::remove);
  }

  int encodedLength() {
    return ROW * (values.size() + 2) + valuesLength() + ROW;
  }

  private int valuesLength() {
    int end = 0;
    for (Value value : values.values()) {
      end = aligned(end, value.type()) + value.data().limit();
    }
    return end;
  }

  /** Encodes all values as one region, in the order of their tags. */
  byte[] encode() {
    int entries = values.size() + 1;
    ByteBuffer index = ByteBuffer.allocate(encodedLength());
    ByteBuffer store = index.slice(ROW + ROW * entries, valuesLength() + ROW);
    index.putLong(MAGIC).putInt(entries).putInt(store.limit());
    index.putInt(region).putInt(BINARY).putInt(valuesLength()).putInt(ROW);
    for (Map.Entry<Integer, Value> entry : values.entrySet()) {
      Value value = entry.getValue();
      int offset = aligned(store.position(), value.type());
      index.putInt(entry.getKey()).putInt(value.type()).putInt(offset).putInt(value.count());
      store.position(offset).put(value.data().duplicate());
    }
    store.putInt(region).putInt(BINARY).putInt(-ROW * entries).putInt(ROW);
    return index.array();
  }
}
