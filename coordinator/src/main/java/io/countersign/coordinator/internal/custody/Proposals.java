package io.countersign.coordinator.internal.custody;

import io.countersign.coordinator.RequestView;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Tracks the open requests to change the ring's configuration, so that the coordinator delays its
 * own automatic records, such as the one that completes a resharing. Such a record would make those
 * requests obsolete. The delay ends after {@link #PATIENCE}, because one person could keep a
 * request open forever. Times come from the journal and the records, so a restart does not extend
 * it.
 */
final class Proposals {
  private static final Duration PATIENCE = Duration.ofDays(7);

  private final Map<String, RequestView> open = new LinkedHashMap<>();

  /** The acceptance of the first request since the current record, in epoch seconds. */
  private long first;

  /** Notes a request. An ended one counts too, so that asking again does not extend the wait. */
  void on(Turn turn, RequestView view, boolean isOpen) {
    if (isOpen) {
      open.put(view.id(), view);
    } else {
      open.remove(view.id());
    }
    long issued = turn.ring().record().issued();
    if (view.accepted() >= issued && !view.state().equals(RequestView.SIGNED)) {
      first = first < issued ? view.accepted() : Math.min(first, view.accepted());
    }
  }

  /** Returns why an automatic record that has been due since that time still waits. */
  Optional<String> whyWaiting(Turn turn, Instant due) {
    long since = Math.max(due.getEpochSecond(), Math.max(first, turn.ring().record().issued()));
    Instant until = Instant.ofEpochSecond(since).plus(PATIENCE);
    return open.values().stream()
        .findFirst()
        .filter(view -> turn.wallClock().isBefore(until))
        .map(view ->
            "a request for another record is open, %s of %s; it goes first until %s at the latest"
                .formatted(view.id(), view.requester(), until));
  }
}
