package io.countersign.protocol.evidence.internal.form;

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
public final class Memo<A, R> {
  private final Function<A, R> function;
  private final int capacity;
  private final Map<A, R> known = new LinkedHashMap<>();
  private long computed;

  /**
   * @param capacity maximum number of cached results, at least 1
   */
  public Memo(int capacity, Function<A, R> function) {
    this.function = function;
    this.capacity = capacity;
  }

  /** Returns how many results were computed, and not found in the cache. */
  public long computed() {
    synchronized (known) {
      return computed;
    }
  }

  public void clear() {
    synchronized (known) {
      known.clear();
    }
  }

  public R of(A argument) {
    synchronized (known) {
      R result = known.get(argument);
      if (result != null) {
        return result;
      }
    }
    R result = function.apply(argument);
    synchronized (known) {
      computed++;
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
