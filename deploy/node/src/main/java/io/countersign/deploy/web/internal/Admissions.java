package io.countersign.deploy.web.internal;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Gives {@link Slots} to calls. If none is free, a call takes one from the address that holds the
 * most, by ending a call there that still waits for its body. A few addresses could otherwise keep
 * all slots by sending nothing. Thread-safe.
 */
final class Admissions {
  /** Oldest first. */
  private final Set<Ticket> reading = new LinkedHashSet<>();

  /**
   * @param stopReading ends the call's wait for its body, and must not block
   */
  Ticket ticket(InetAddress caller, Runnable stopReading) {
    return new Ticket(caller, stopReading);
  }

  /** The slots of one call. */
  final class Ticket {
    private final InetAddress caller;
    private final Runnable stopReading;
    private final List<Slots> held = new ArrayList<>();

    private Ticket(InetAddress caller, Runnable stopReading) {
      this.caller = caller;
      this.stopReading = stopReading;
    }

    boolean take(Slots slots) {
      synchronized (reading) {
        if (slots.isFull()) {
          // With a smaller lead, two addresses would end each other's calls in turn.
          reading.stream()
              .filter(other -> other.held.contains(slots))
              .max(Comparator.comparingInt(other -> slots.heldBy(other.caller)))
              .filter(other -> slots.heldBy(other.caller) >= slots.heldBy(caller) + 2)
              .ifPresent(Ticket::evict);
        }
        return slots.take(caller) && held.add(slots);
      }
    }

    void startReading() {
      synchronized (reading) {
        reading.add(this);
      }
    }

    /** Returns false if the call has lost its slots meanwhile. */
    boolean finishReading() {
      synchronized (reading) {
        return reading.remove(this);
      }
    }

    void release() {
      synchronized (reading) {
        reading.remove(this);
        held.forEach(slots -> slots.release(caller));
        held.clear();
      }
    }

    private void evict() {
      release();
      stopReading.run();
    }
  }
}
