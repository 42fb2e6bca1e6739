package io.countersign.coordinator.internal.entity;

import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Wakes the open requests when who is there changed: those whose attempts run at once, then all, a
 * few at a time, for thousands would keep everything else waiting for seconds, the answers of
 * devices too. Thread: the guardian's.
 */
final class BatchWaker {
  /**
   * Between two groups; by a timer, for what a dispatcher's thread gives itself comes before what
   * the network brings.
   */
  static final Duration PAUSE = Duration.ofMillis(20);

  private static final int AT_ONCE = 32;

  private final RequestIndex index;
  private final Runnable scheduleNextBatch;
  private final Deque<Octets> next = new ArrayDeque<>();

  /** Whether it changed again since the first of them was woken. */
  private boolean again;

  /**
   * @param scheduleNextBatch has {@link #wakeNextBatch} called after {@link #PAUSE}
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
