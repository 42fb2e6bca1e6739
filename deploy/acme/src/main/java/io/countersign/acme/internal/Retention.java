package io.countersign.acme.internal;

import io.countersign.client.internal.Deadline;
import io.countersign.service.internal.storage.Storage;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Deletes the orders that ended a day ago with their certificates, after it has archived their
 * traces. Not thread-safe.
 */
final class Retention {
  private static final Duration KEPT = Duration.ofDays(1);
  private static final Duration BETWEEN_PASSES = Duration.ofHours(1);

  private final Storage storage;
  private final TraceArchive archive;
  private Instant begun = Instant.EPOCH;
  private int next = Order.PARTS;

  Retention(Storage storage, TraceArchive archive) {
    this.storage = storage;
    this.archive = archive;
  }

  /** Goes on with the pass over the orders, or begins one if the clock has moved by an hour. */
  void run(Instant now, Deadline pause) throws IOException {
    if (next == Order.PARTS) {
      if (Duration.between(begun, now).abs().compareTo(BETWEEN_PASSES) < 0) {
        return;
      }
      begun = now;
      next = 0;
    }
    do {
      sweep(Order.part(next), now);
      next++;
    } while (next < Order.PARTS && !pause.hasPassed());
  }

  private void sweep(String part, Instant now) throws IOException {
    Instant before = now.minus(KEPT);
    List<Order> ended =
        Order.in(storage)
            .list(part)
            .filter(order ->
                order.fixed().expires().isBefore(before)
                    && (order.certificate().length() == 0
                        || order.fixed().notAfter() < before.getEpochSecond()))
            .toList();
    archive.add(ended.stream().filter(Order::wasFinalized).map(Trace::of).toList(), now);
    for (Order order : ended) {
      Issuance.Draft.in(storage).delete(order.id());
      Order.in(storage).delete(order.id());
    }
  }
}
