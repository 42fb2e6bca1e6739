package io.countersign.coordinator.internal.ca;

import io.countersign.protocol.evidence.Ring;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Lists a key's certificates once for all devices that ask while the listing runs, as they do after
 * a start. It keeps no finished listing. Thread-safe.
 */
final class SharedListings {
  private record Source(String serial, String generation) {}

  private final CopyParties parties;
  private final Map<Source, CompletionStage<List<String>>> running = new ConcurrentHashMap<>();

  SharedListings(CopyParties parties) {
    this.parties = parties;
  }

  /** Returns {@link CopiedEntries#names}, which the caller must not change. */
  CompletionStage<List<String>> names(Ring.KeySet key, String generation) {
    Source source = new Source(key.serial(), generation);
    CompletableFuture<List<String>> own = new CompletableFuture<>();
    CompletionStage<List<String>> other = running.putIfAbsent(source, own);
    if (other != null) {
      return other;
    }
    return parties
        .search(database -> database.copied().names(key))
        .whenComplete((names, failure) -> {
          running.remove(source, own);
          if (failure == null) {
            own.complete(names);
          } else {
            own.completeExceptionally(failure);
          }
        });
  }

  /**
   * Stops sharing the key's running listings, which may lack a new certificate. Call it after one
   * is stored, and before any {@link DeviceCopies} is told.
   */
  void outdate(Ring.KeySet key) {
    running.keySet().removeIf(source -> source.serial().equals(key.serial()));
  }
}
