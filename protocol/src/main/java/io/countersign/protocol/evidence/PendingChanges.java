package io.countersign.protocol.evidence;

/**
 * The part of a multi-record change that consecutive {@link ChangeRecord}s have carried so far. Any
 * other record abandons it.
 *
 * @param length of the complete change text
 * @param text the prefix received so far
 * @param parts the number of records that carried it
 */
record PendingChanges(int length, String text, int parts) {
  static final PendingChanges NONE = new PendingChanges(0, "", 0);

  /**
   * Returns these changes extended by the next record's part.
   *
   * @throws EvidenceException {@code ring-record} if the part neither starts a text nor continues
   *     this one
   */
  PendingChanges plus(ChangeRecord next) {
    if (next.offset() == 0) {
      return new PendingChanges(next.length(), next.changes(), 1);
    }
    if (next.offset() != text.length() || next.length() != length) {
      throw new EvidenceException(
          "ring-record",
          "it continues changes at byte %d of %d, and the records before it end at byte %d of %d"
              .formatted(next.offset(), next.length(), text.length(), length));
    }
    return new PendingChanges(length, text + next.changes(), parts + 1);
  }

  /**
   * Returns how much of the given text was carried already, or 0 if this is part of another text.
   */
  int carriedOf(String whole) {
    return whole.length() == length && whole.startsWith(text) ? text.length() : 0;
  }
}
