package io.countersign.coordinator.internal.replication;

import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;

/**
 * Thrown for a committed entry of the Raft log that this coordinator cannot apply. It must not skip
 * the entry, so it stops.
 */
public final class UnreadableEntry extends IOException {
  private static final long serialVersionUID = 1L;

  UnreadableEntry(long index, IOException cause) {
    super(
        "entry %d of the coordinators' log has %s. If another coordinator runs a later release, upgrade this one. Otherwise treat the one that served as stolen: see docs/operate/theft.md#a-sites-host-is-stolen"
            .formatted(index, Causes.of(cause)));
  }
}
