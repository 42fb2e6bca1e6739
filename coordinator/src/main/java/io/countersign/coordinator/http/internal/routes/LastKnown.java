package io.countersign.coordinator.http.internal.routes;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Caches the last successful answer to a query, so that a failed query does not clear its findings.
 * Thread-safe.
 */
final class LastKnown<T> {
  private final String what;
  private volatile T last;

  LastKnown(String what, T atFirst) {
    this.what = what;
    this.last = atFirst;
  }

  /**
   * Returns the query's answer. If none comes, returns the cached answer and adds the query's name
   * to {@code unread}.
   */
  CompletableFuture<T> read(Set<String> unread, CompletionStage<T> query) {
    return FactFinder.orElse(query.thenApply(Optional::of), Optional.<T>empty())
        .thenApply(found -> {
          found.ifPresentOrElse(value -> last = value, () -> unread.add(what));
          return found.orElse(last);
        });
  }
}
