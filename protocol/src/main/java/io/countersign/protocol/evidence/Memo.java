package io.countersign.protocol.evidence;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;

/**
 * A fixed-size FIFO cache for a pure function of public values, so that input handled by several
 * components of a process is parsed once. Hostile arguments can only cause evictions. Exceptions
 * are not cached. Thread-safe.
 *
 * @param <A> the argument; immutable, and equal only if the results are equal
 * @param <R> the result; immutable
 */
final class Memo<A, R> {
  private final Function<A, R> function;
  private final int capacity;
  private final Map<A, R> known = new LinkedHashMap<>();

  /**
   * @param capacity maximum number of cached results, at least 1
   */
  Memo(int capacity, Function<A, R> function) {
    this.function = function;
    this.capacity = capacity;
  }

  void clear() {
    synchronized (known) {
      known.clear();
    }
  }

  R of(A argument) {
    synchronized (known) {
      R result = known.get(argument);
      if (result != null) {
        return result;
      }
    }
    R result = function.apply(argument);
    synchronized (known) {
      known.put(argument, result);
      if (known.size() > capacity) {
        Iterator<A> eldest = known.keySet().iterator();
        eldest.next();
        eldest.remove();
      }
    }
    return result;
  }
}
