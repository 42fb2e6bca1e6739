package io.countersign.coordinator.journal;

import java.util.Optional;

/**
 * Classifies the bytes after the last complete batch as an interrupted write or as corruption.
 *
 * <p>A crash leaves a prefix of a batch: whole frames, then a truncated one. A power cut may also
 * leave whole sectors of zeros. A complete but wrong frame is corruption. So is anything followed
 * by a later batch, because a batch starts only after the previous one was synced.
 */
final class TornTail {
  private static final int SECTOR = 512;

  private final byte[] bytes;
  private final long offset;
  private final long underWay;

  /**
   * @param bytes the bytes from the end of the last complete batch to the end of the file
   * @param offset their position in the file
   * @param underWay the number of the next batch
   */
  TornTail(byte[] bytes, long offset, long underWay) {
    this.bytes = bytes;
    this.offset = offset;
    this.underWay = underWay;
  }

  /**
   * @param bad index of the first incomplete or invalid frame; the length if there is none
   */
  boolean isUnfinishedWrite(int bad) {
    if (bytes.length - bad < Frame.HEADER_OCTETS) {
      return true;
    }
    Optional<Frame.Header> header = Frame.header(bytes, bad);
    if (header.isPresent() && header.get().batch() != underWay) {
      return false;
    }
    long end = bad + (long) Frame.HEADER_OCTETS + header.map(Frame.Header::length).orElse(0);
    boolean cut = header.isPresent() && end > bytes.length;
    return cut || (hasHole(bad, Math.toIntExact(end)) && !isFollowedByALaterBatch());
  }

  /** Returns true if a sector, or its part within these bytes, is all zeros. */
  private boolean hasHole(int from, int to) {
    int start = Math.max(0, from - (int) ((offset + from) % SECTOR));
    while (start < to) {
      int next = start + SECTOR - (int) ((offset + start) % SECTOR);
      if (isZero(start, Math.min(next, bytes.length))) {
        return true;
      }
      start = next;
    }
    return false;
  }

  private boolean isZero(int from, int to) {
    for (int at = from; at < to; at++) {
      if (bytes[at] != 0) {
        return false;
      }
    }
    return true;
  }

  private boolean isFollowedByALaterBatch() {
    for (int at = 1; at + Frame.HEADER_OCTETS <= bytes.length; at++) {
      if (Frame.header(bytes, at).filter(header -> header.batch() > underWay).isPresent()) {
        return true;
      }
    }
    return false;
  }
}
