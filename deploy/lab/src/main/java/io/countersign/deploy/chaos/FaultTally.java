package io.countersign.deploy.chaos;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Numbers and counts the faults of all nemeses. Thread-safe. */
final class FaultTally {
  private final Set<String> kinds = new HashSet<>();
  private int count;
  private boolean changing;

  /** Returns the number of a fault that begins. */
  synchronized int begin(String kind) {
    kinds.add(kind);
    changing |= Settings.CHANGES.contains(kind);
    return ++count;
  }

  synchronized void end(String kind) {
    changing &= !Settings.CHANGES.contains(kind);
  }

  /** Returns true while the operator is in the middle of one of the {@link Settings#CHANGES}. */
  synchronized boolean isChanging() {
    return changing;
  }

  /** Returns those of these kinds of which no fault has begun. */
  synchronized List<String> undrawn(Collection<String> wanted) {
    return wanted.stream().filter(kind -> !kinds.contains(kind)).toList();
  }

  /** Returns true if so many faults have begun, and one of each of these kinds. */
  synchronized boolean hasReached(int faults, Collection<String> wanted) {
    return count >= faults && kinds.containsAll(wanted);
  }
}
