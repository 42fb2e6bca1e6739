package io.countersign.coordinator;

import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Lists the requests in a journal, so that a coordinator can resume them at startup (I6). The
 * embedded journal and the shared database each have an implementation.
 */
@FunctionalInterface
public interface RequestDirectory {
  /** Prefix of every request's persistence id; the request id follows in hex. */
  String PREFIX = "request|";

  /**
   * Returns the persistence ids of requests that may be open, in the order in which to resume them.
   */
  Collection<String> open();

  /**
   * Returns the persistence ids of recently ended requests, as many as a coordinator lists. They
   * are loaded after the open ones. Empty if the journal cannot tell.
   */
  default Collection<String> ended() {
    return List.of();
  }

  /**
   * Reports that a request ended or was found to have ended, so the journal may archive its oldest.
   */
  default void oneMoreEnded() {}

  /**
   * Returns false only if a request is known not to be for a configuration record or a consent.
   * Resharing need not wait until such a request is loaded. May block.
   */
  default boolean mayChangeRing(String persistenceId) {
    return true;
  }

  /** Returns why the journal accepts only admin requests, or empty if it has room. */
  default Optional<String> whyFull() {
    return Optional.empty();
  }

  /**
   * Returns why the journal accepts no further request from this requester. If the result is empty,
   * the caller submits one.
   *
   * @param admin true for a change of the ring
   */
  default Optional<String> whyFull(String requester, boolean admin) {
    return admin ? Optional.empty() : whyFull();
  }

  /**
   * Returns true if the journal is known to hold the request. Returns false if finding out would be
   * slow; the caller must then query the journal.
   */
  default boolean holds(String persistenceId) {
    return false;
  }

  /**
   * Returns the persistence ids, of open and ended requests, that start with a prefix. May block.
   *
   * @param start {@link #PREFIX} and lower-case hex digits
   * @param limit the largest number to return
   * @throws IOException if the journal cannot be read
   */
  default List<String> startingWith(String start, int limit) throws IOException {
    return List.of();
  }
}
