package io.countersign.assessment.internal;

import java.time.Instant;

/**
 * A grant with signatures left, as {@code status} and {@code inbox} list it. A grant lets one
 * requester get a number of signatures with no further approval.
 *
 * @param notAfter the end of the grant's request, in seconds since 1970
 */
public record LiveGrant(
    String id, String requester, String key, long used, long count, long notAfter) {
  /** Returns one line for a list. */
  public String line() {
    return Finding.printable(
        "%s  %s may sign unseen documents with key %s, %d of %d used, until %s"
            .formatted(id, requester, key, used, count, Instant.ofEpochSecond(notAfter)));
  }
}
