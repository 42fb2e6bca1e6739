package io.countersign.coordinator.internal.custody;

import io.countersign.protocol.reshare.internal.AppliedStatement;
import java.util.List;

/**
 * How far the devices are with the current record and the next; the JSON of {@code GET
 * /v1/records/progress}.
 *
 * @param record the current record's number
 * @param applied the devices' statements for it, which a caller verifies
 * @param promised the next records that are signed in part, the one with most devices first
 */
public record RecordProgress(long record, List<AppliedStatement> applied, List<Promise> promised) {
  public RecordProgress {
    applied = List.copyOf(applied);
    promised = List.copyOf(promised);
  }

  /**
   * A record for which devices say that they gave a partial signature. They sign no other of its
   * number.
   *
   * @param document its signing input and any attached consents, which a caller validates
   */
  public record Promise(String document, List<String> devices) {
    public Promise {
      devices = List.copyOf(devices);
    }
  }

  /** Returns the devices that are bound to a next record. */
  public List<String> bound() {
    return promised.stream().flatMap(promise -> promise.devices().stream()).toList();
  }
}
