package io.countersign.coordinator;

import java.util.List;

/**
 * A grant that has not ended, as its requester sees it.
 *
 * @param id the id of its request
 * @param notBefore seconds since 1970
 * @param notAfter seconds since 1970
 * @param count the number of documents that it covers
 * @param used the number of documents that have a slot
 * @param holdsDocument true if the document that the caller named has one
 * @param state {@code collecting} or {@code approved}
 * @param missing the approvals that it waits for, in words
 */
public record GrantView(
    String id,
    String key,
    List<String> purposes,
    long notBefore,
    long notAfter,
    int count,
    int used,
    boolean holdsDocument,
    String state,
    String missing) {
  /** Copies the list. */
  public GrantView {
    purposes = List.copyOf(purposes);
  }
}
