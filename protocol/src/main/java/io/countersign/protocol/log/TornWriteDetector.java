package io.countersign.protocol.log;

import java.util.Arrays;
import java.util.function.Predicate;

/**
 * Classifies the bytes after the last valid seal as an interrupted write or as damage.
 *
 * <p>A process crash leaves a prefix of the last batch. A power failure may also leave whole
 * sectors of zeros in it. Anything else, such as a complete but invalid line, may have been
 * acknowledged and is damage. This also detects a changed byte in the last acknowledged batch.
 */
final class TornWriteDetector {
  private static final int SECTOR = 512;

  private final byte[] bytes;
  private final long offset;

  /**
   * @param bytes the bytes after the last valid seal
   * @param offset their position in the file
   */
  TornWriteDetector(byte[] bytes, long offset) {
    this.bytes = bytes;
    this.offset = offset;
  }

  /**
   * Returns true if an interrupted write explains the bytes.
   *
   * @param flaw index at which the first rejected line starts; the length if there is none
   * @param isSeal tests whether a line is a validly signed seal, ignoring its hash link
   */
  boolean isUnfinishedWrite(int flaw, Predicate<byte[]> isSeal) {
    if (flaw == bytes.length) {
      return true;
    }
    int feed = lineEnd(flaw);
    if (hasHole(flaw, feed)) {
      return !sealBeforeTheLastLine(feed, isSeal);
    }
    return feed == bytes.length
        && bytes[feed - 1] != '\n'
        && !LogLines.isObjectThenMore(Arrays.copyOfRange(bytes, flaw, feed));
  }

  /** Returns the index after the next line feed, or the length if there is none. */
  private int lineEnd(int from) {
    int at = from;
    while (at < bytes.length && bytes[at] != '\n') {
      at++;
    }
    return Math.min(at + 1, bytes.length);
  }

  private boolean hasHole(int from, int to) {
    int at = from;
    while (at < to) {
      int start = at;
      while (at < to && bytes[at] == 0) {
        at++;
      }
      if (at > start && isEdge(start) && isEdge(at)) {
        return true;
      }
      at++;
    }
    return false;
  }

  private boolean isEdge(int at) {
    return at == 0 || at == bytes.length || (offset + at) % SECTOR == 0;
  }

  /**
   * Returns true if a valid seal has data after it. Only one batch is written at a time, so that
   * seal's batch was acknowledged.
   */
  private boolean sealBeforeTheLastLine(int from, Predicate<byte[]> isSeal) {
    int at = from;
    while (at < bytes.length) {
      int next = lineEnd(at);
      if (next < bytes.length && isSeal.test(Arrays.copyOfRange(bytes, at, next - 1))) {
        return true;
      }
      at = next;
    }
    return false;
  }
}
