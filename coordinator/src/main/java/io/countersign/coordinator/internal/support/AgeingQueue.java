package io.countersign.coordinator.internal.support;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Predicate;

/**
 * A queue in which other items overtake deferred ones, but only {@link #MOST_OVERTAKES} in a row,
 * so that none starves. A deferred item overtakes nothing.
 */
final class AgeingQueue<T> {
  static final int MOST_OVERTAKES = 8;

  private record Arrival<T>(long number, T item) {}

  private final Predicate<T> isDeferred;
  private final Queue<Arrival<T>> prompt = new ArrayDeque<>(1);
  private final Queue<Arrival<T>> deferred = new ArrayDeque<>(1);
  private long arrivals;
  private int overtakes;

  AgeingQueue(Predicate<T> isDeferred) {
    this.isDeferred = isDeferred;
  }

  void add(T item) {
    (isDeferred.test(item) ? deferred : prompt).add(new Arrival<>(arrivals++, item));
  }

  boolean isEmpty() {
    return prompt.isEmpty() && deferred.isEmpty();
  }

  T remove() {
    if (prompt.isEmpty() || overtakes == MOST_OVERTAKES) {
      overtakes = 0;
      return deferred.remove().item();
    }
    Arrival<T> next = prompt.remove();
    if (!deferred.isEmpty() && deferred.element().number() < next.number()) {
      overtakes++;
    }
    return next.item();
  }
}
