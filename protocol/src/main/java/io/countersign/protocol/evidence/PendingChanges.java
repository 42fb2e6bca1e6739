package io.countersign.protocol.evidence;

/**
 * The parts of a change that consecutive {@link RingRecordV2 version 2 records} have carried so
 * far. Any other record abandons them.
 *
 * @param length of the whole text
 * @param text its beginning
 */
record PendingChanges(int length, String text) {
  static final PendingChanges NONE = new PendingChanges(0, "");

  /**
   * The same with the next record's part.
   *
   * @throws EvidenceException {@code ring-record} if the part neither starts a text nor continues
   *     this one
   */
  PendingChanges plus(RingRecordV2 next) {
    if (next.offset() == 0) {
      return new PendingChanges(next.length(), next.changes());
    }
    if (next.offset() != text.length() || next.length() != length) {
      throw new EvidenceException(
          "ring-record",
          "it continues changes at byte %d of %d, and the records before it end at byte %d of %d"
              .formatted(next.offset(), next.length(), text.length(), length));
    }
    return new PendingChanges(length, text + next.changes());
  }

  /** How much of a text has been carried already; 0 if these are parts of another one. */
  int carriedOf(String whole) {
    return whole.length() == length && whole.startsWith(text) ? text.length() : 0;
  }
}
