package io.countersign.protocol.log;

import java.util.Arrays;
import java.util.HexFormat;

/**
 * An in-memory index of a log's latest seals, so that a head can be compared with the log without
 * reading the disk. It keeps 64 bits of each hash, which is enough to tell apart seals that the
 * node itself wrote. Thread: safe for concurrent use.
 */
final class RecentSeals {
  /** When the index reaches this size, its older half is dropped. */
  static final int CAPACITY = 65_536;

  private static final int PREFIX_DIGITS = 16;

  private long[] numbers = new long[16];
  private long[] hashes = new long[16];
  private int size;

  /** Adds the next durable seal. */
  synchronized void add(LogHead seal) {
    if (size == CAPACITY) {
      size = CAPACITY / 2;
      System.arraycopy(numbers, size, numbers, 0, size);
      System.arraycopy(hashes, size, hashes, 0, size);
    } else if (size == numbers.length) {
      numbers = Arrays.copyOf(numbers, 2 * size);
      hashes = Arrays.copyOf(hashes, 2 * size);
    }
    numbers[size] = seal.n();
    hashes[size] = prefix(seal);
    size++;
  }

  /** Empties the index, so that no head before the next seal is reported as missing. */
  synchronized void clear() {
    size = 0;
  }

  /**
   * Returns true if the log certainly lacks this head, and false for heads older than the index.
   */
  synchronized boolean lacks(LogHead head) {
    if (size == 0 || head.n() < numbers[0]) {
      return false;
    }
    int at = Arrays.binarySearch(numbers, 0, size, head.n());
    return at < 0 || hashes[at] != prefix(head);
  }

  private static long prefix(LogHead head) {
    return HexFormat.fromHexDigitsToLong(head.hash(), 0, PREFIX_DIGITS);
  }
}
