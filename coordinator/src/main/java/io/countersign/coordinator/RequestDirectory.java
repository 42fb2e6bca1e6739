package io.countersign.coordinator;

import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Which requests the journal holds, so that a coordinator resumes them at its start (I6). The
 * embedded journal and a database each bring one.
 */
@FunctionalInterface
public interface RequestDirectory {
  /** Begins every persistence id of a request; its hex id follows. */
  String PREFIX = "request|";

  /**
   * Persistence ids of those that may be open: a coordinator resumes them at once, in that order.
   */
  Collection<String> open();

  /**
   * Those that ended lately, as many as a coordinator shows: it looks into them when nothing else
   * is to be done. Empty where the journal does not know.
   */
  default Collection<String> ended() {
    return List.of();
  }

  /**
   * Another request ended, or was found to have. A journal that keeps those in memory or on disk
   * may leave out the oldest now.
   */
  default void oneMoreEnded() {}

  /**
   * Why the journal takes no further request but for the ring's administration; empty if it does.
   */
  default Optional<String> whyFull() {
    return Optional.empty();
  }

  /**
   * Why the journal takes no further request of this requester; empty if it takes one, which the
   * caller then submits.
   *
   * @param admin true for a change of the ring
   */
  default Optional<String> whyFull(String requester, boolean admin) {
    return admin ? Optional.empty() : whyFull();
  }

  /** Whether the journal has a request; false where that takes long, and it has to be asked. */
  default boolean holds(String persistenceId) {
    return false;
  }

  /**
   * The persistence ids, of open and of ended requests, that begin with a text. May block.
   *
   * @param start {@link #PREFIX} and lower-case hex digits
   * @param limit the largest number to return
   * @throws IOException if the journal cannot be read
   */
  default List<String> startingWith(String start, int limit) throws IOException {
    return List.of();
  }
}
