package io.countersign.coordinator.internal.custody;

import io.countersign.coordinator.RequestView;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The requesters' own requests for a record. An automatic record makes them obsolete, so it gives
 * way to them, but only for {@link #PATIENCE}: one card can keep a request open without end. Times
 * come from the journal and the records, so that a restart does not extend the wait.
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
        .map(
            view ->
                "a request for another record is open, %s of %s; it goes first until %s at the latest"
                    .formatted(view.id(), view.requester(), until));
  }
}
