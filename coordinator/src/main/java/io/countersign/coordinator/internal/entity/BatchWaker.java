package io.countersign.coordinator.internal.entity;

import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Wakes the open requests after a change in the ring's health. Those with a running attempt are
 * woken at once, and then all in small batches, because waking thousands together would delay
 * device replies for seconds. Runs on the guardian's thread.
 */
final class BatchWaker {
  /**
   * Pause between batches. It needs a timer, because a dispatcher thread runs its own tasks before
   * those from the network.
   */
  static final Duration PAUSE = Duration.ofMillis(20);

  private static final int AT_ONCE = 32;

  private final RequestIndex index;
  private final Runnable scheduleNextBatch;
  private final Deque<Octets> next = new ArrayDeque<>();

  /** True if health changed again during the current pass. */
  private boolean again;

  /**
   * Creates an idle waker.
   *
   * @param scheduleNextBatch arranges a call to {@link #wakeNextBatch} after {@link #PAUSE}
   */
  BatchWaker(RequestIndex index, Runnable scheduleNextBatch) {
    this.index = index;
    this.scheduleNextBatch = scheduleNextBatch;
  }

  void begin() {
    index.attempting().forEach(request -> request.tell(new RequestCommand.Wake()));
    if (next.isEmpty()) {
      next.addAll(index.openIds());
      wakeNextBatch();
    } else {
      again = true;
    }
  }

  void wakeNextBatch() {
    for (int i = 0; i < AT_ONCE && !next.isEmpty(); i++) {
      index.running(next.remove()).ifPresent(one -> one.tell(new RequestCommand.Wake()));
    }
    if (next.isEmpty() && again) {
      again = false;
      next.addAll(index.openIds());
    }
    if (!next.isEmpty()) {
      scheduleNextBatch.run();
    }
  }
}
