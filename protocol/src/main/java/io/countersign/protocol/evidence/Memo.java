package io.countersign.protocol.evidence;

import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Function;

/**
 * Remembers the latest results of a pure function of public values, so that what passes through
 * several hands in one process is worked out once. Each argument has one place, by its hash, and
 * takes it from whoever was there: its size is fixed, and chosen arguments can only make it forget.
 * What is thrown is not remembered. Thread: safe for concurrent use.
 *
 * @param <A> the argument; immutable, and equal only where the results are
 * @param <R> the result; immutable
 */
final class Memo<A, R> {
  private final Function<A, R> function;
  private final AtomicReferenceArray<Known<A, R>> places;

  private record Known<A, R>(A argument, R result) {}

  /**
   * @param places results that are kept at most, at least 1
   */
  Memo(int places, Function<A, R> function) {
    this.function = function;
    this.places = new AtomicReferenceArray<>(places);
  }

  R of(A argument) {
    int place = Math.floorMod(argument.hashCode(), places.length());
    Known<A, R> known = places.get(place);
    if (known == null || !known.argument().equals(argument)) {
      known = new Known<>(argument, function.apply(argument));
      places.set(place, known);
    }
    return known.result();
  }
}
