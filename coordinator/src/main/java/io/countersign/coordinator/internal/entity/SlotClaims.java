package io.countersign.coordinator.internal.entity;

import io.countersign.protocol.thresholdrsa.Octets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Records which request was admitted for each slot of an open batch. A batch stores a slot only
 * after its signature, so its own state cannot keep two requests from signing one entry (I6). Not
 * thread-safe.
 */
final class SlotClaims {
  private final Map<Octets, Map<Integer, Octets>> byBatch = new HashMap<>();
  private final Predicate<Octets> isKnown;

  /**
   * @param isKnown tells whether a request was accepted. One that could not be stored claims
   *     nothing
   */
  SlotClaims(Predicate<Octets> isKnown) {
    this.isKnown = isKnown;
  }

  /**
   * Gives a request its slots. Returns false, and gives none, if another request has one of them.
   */
  boolean claim(Octets batch, List<Integer> slots, Octets request) {
    Map<Integer, Octets> claims = byBatch.computeIfAbsent(batch, _ -> new HashMap<>());
    if (slots.stream()
        .map(claims::get)
        .anyMatch(other -> other != null && !other.equals(request) && isKnown.test(other))) {
      return false;
    }
    slots.forEach(slot -> claims.put(slot, request));
    return true;
  }

  /** Frees the slots of a request that has ended unsigned. */
  void free(Octets batch, Octets request) {
    byBatch.getOrDefault(batch, new HashMap<>()).values().removeIf(request::equals);
  }

  void forget(Octets batch) {
    byBatch.remove(batch);
  }
}
