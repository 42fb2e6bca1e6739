package io.countersign.protocol.evidence;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;

/**
 * Remembers the latest results of a pure function of public values, so that what passes through
 * several hands in one process is worked out once. What came first is forgotten first: its size is
 * fixed, and chosen arguments can only make it forget. What is thrown is not remembered. Thread:
 * safe for concurrent use.
 *
 * @param <A> the argument; immutable, and equal only where the results are
 * @param <R> the result; immutable
 */
final class Memo<A, R> {
  private final Function<A, R> function;
  private final int places;
  private final Map<A, R> known = new LinkedHashMap<>();

  /**
   * @param places results that are kept at most, at least 1
   */
  Memo(int places, Function<A, R> function) {
    this.function = function;
    this.places = places;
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
      if (known.size() > places) {
        Iterator<A> eldest = known.keySet().iterator();
        eldest.next();
        eldest.remove();
      }
    }
    return result;
  }
}
