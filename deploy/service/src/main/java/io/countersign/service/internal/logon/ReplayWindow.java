package io.countersign.service.internal.logon;

import java.util.BitSet;

/**
 * Accepts each counter once, in any order within a window, as RFC 4303, section 3.4.3, does.
 * Thread-safe.
 */
final class ReplayWindow {
  static final int SIZE = 4096;

  private final BitSet used = new BitSet(SIZE);
  private long highest;

  synchronized boolean accepts(long counter) {
    if (counter <= 0 || counter <= highest - SIZE) {
      return false;
    }
    for (long next = Math.max(highest, counter - SIZE) + 1; next <= counter; next++) {
      used.clear((int) (next % SIZE));
    }
    highest = Math.max(highest, counter);
    int bit = (int) (counter % SIZE);
    boolean fresh = !used.get(bit);
    used.set(bit);
    return fresh;
  }
}
