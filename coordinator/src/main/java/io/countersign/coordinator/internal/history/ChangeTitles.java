package io.countersign.coordinator.internal.history;

import io.countersign.protocol.thresholdrsa.Octets;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Supplies the history's one-line descriptions of ring changes. They are derived from the records
 * and not stored, so entries of earlier releases have them too. Called by one thread at a time.
 */
public interface ChangeTitles {
  ChangeTitles NONE = new ChangeTitles() {};

  /** Reads new records while there is time, and returns true if none is left. */
  default boolean catchUp(BooleanSupplier hasTime) {
    return true;
  }

  /**
   * Returns the description of a change, if it is known.
   *
   * @param entry of a request for a record
   * @param content reads the proposed record from the journal
   */
  default Optional<String> of(HistoryEntry entry, Supplier<Optional<Octets>> content) {
    return Optional.empty();
  }
}
