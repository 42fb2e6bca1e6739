package io.countersign.protocol.internal.node;

import io.countersign.protocol.evidence.Ring;
import java.util.List;
import java.util.Optional;

/**
 * The unverified configuration records that a node has received while catching up. The node takes
 * each one after applying the one before, as if it had just arrived alone. Only the latest message
 * is held, which bounds the memory. Not thread-safe.
 */
public final class RecordBacklog {
  private final Ring ring;
  private String sender = "";
  private long first;
  private List<String> records = List.of();

  /** An unverified record and its sender. */
  public record Entry(String from, String record) {}

  public RecordBacklog(Ring ring) {
    this.ring = ring;
  }

  /**
   * Replaces the backlog.
   *
   * @param first the sequence number that the sender claims for the first record
   */
  public void replace(String from, long first, List<String> records) {
    this.sender = from;
    this.first = first;
    this.records = List.copyOf(records);
  }

  /**
   * Returns the successor of the current record, or discards the backlog if it lacks that. Earlier
   * records are skipped unread: under a later admin key, they would look forged.
   */
  public Optional<Entry> next() {
    long at = ring.sequence() + 1 - first;
    if (at < 0 || at >= records.size()) {
      records = List.of();
      return Optional.empty();
    }
    return Optional.of(new Entry(sender, records.get((int) at)));
  }
}
