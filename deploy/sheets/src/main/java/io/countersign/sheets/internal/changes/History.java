package io.countersign.sheets.internal.changes;

import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.Change;
import java.util.ArrayList;
import java.util.List;

/** A ring's records, verified from record 0, and the changes of each. Not thread-safe. */
public final class History {
  private final Ring ring;
  private final List<Entry> entries = new ArrayList<>();

  /**
   * One record.
   *
   * @param issued epoch seconds
   * @param hash SHA-256 of its payload, in hex
   */
  public record Entry(int sequence, long issued, String hash, List<Change> changes) {}

  /**
   * @throws io.countersign.protocol.evidence.EvidenceException if the text is not the pinned record
   */
  public History(String first, Octets pin) {
    ring = Ring.pinned(first, pin);
    note(ring);
  }

  /**
   * @throws io.countersign.protocol.evidence.EvidenceException if the text is not the next record
   */
  public void add(String text) {
    Ring before = ring.snapshot();
    ring.take(ring.next(text));
    note(before);
  }

  private void note(Ring before) {
    Configuration after = ring.configuration();
    List<Change> changes =
        ConfigurationDiff.between(before.configuration(), after)
            .withVersion(before.formatVersion(), ring.formatVersion())
            .changes();
    entries.add(new Entry(entries.size(), after.record().issued(), ring.hash().hex(), changes));
  }

  /** Returns the ring after the last record. */
  public Ring ring() {
    return ring.snapshot();
  }

  /** Returns the entries, each at the index of its sequence number. */
  public List<Entry> entries() {
    return List.copyOf(entries);
  }
}
