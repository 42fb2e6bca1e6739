package io.countersign.device.internal.admission;

import io.countersign.protocol.wire.ServerProtocol.Urgency;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;

/**
 * A queue that serves senders round-robin, so that none can delay the others by sending more. Each
 * sender's items are ordered by urgency, then by arrival. The caller bounds its size. Not
 * thread-safe.
 */
public final class FairQueue<T> {
  /** The non-empty queues, in round-robin order. */
  private final Map<String, PriorityQueue<Place<T>>> bySender = new LinkedHashMap<>();

  private long numbers;
  private int size;

  private record Place<T>(Urgency urgency, long number, T waiting) {}

  public void add(String sender, Urgency urgency, T waiting) {
    bySender
        .computeIfAbsent(sender, name -> new PriorityQueue<>(byUrgency()))
        .add(new Place<>(urgency, numbers++, waiting));
    size++;
  }

  private static <T> Comparator<Place<T>> byUrgency() {
    return Comparator.<Place<T>, Urgency>comparing(Place::urgency).thenComparingLong(Place::number);
  }

  public Optional<T> next() {
    Iterator<Map.Entry<String, PriorityQueue<Place<T>>>> turns = bySender.entrySet().iterator();
    if (!turns.hasNext()) {
      return Optional.empty();
    }
    Map.Entry<String, PriorityQueue<Place<T>>> turn = turns.next();
    String sender = turn.getKey();
    PriorityQueue<Place<T>> places = turn.getValue();
    turns.remove();
    T next = places.remove().waiting();
    if (!places.isEmpty()) {
      bySender.put(sender, places);
    }
    size--;
    return Optional.of(next);
  }

  public int size() {
    return size;
  }
}
