package io.countersign.coordinator.journal;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * In-memory index from events to file offsets: about ten bytes per event, and no content.
 * Thread-safe. The journal file is not replaced while a thread holds this object's monitor.
 */
final class EventIndex {
  private NavigableMap<String, Entry> entries = new TreeMap<>();

  /**
   * The events of one persistence id, numbered deleted + 1 to highest, with their frame offsets.
   */
  private static final class Entry {
    private long deleted;
    private long highest;
    private long[] offsets = new long[4];

    /** Serializer manifest of the last event, interned. */
    private String last = "";

    private int count() {
      return Math.toIntExact(highest - deleted);
    }

    private void add(FramePayload.Write write, long offset) {
      int count = count();
      int more = write.events().size();
      if (count + more > offsets.length) {
        offsets = Arrays.copyOf(offsets, Math.max(count + more, count * 2));
      }
      Arrays.fill(offsets, count, count + more, offset);
      highest = write.lastSequenceNr();
      last = write.events().get(more - 1).serializerManifest().intern();
    }

    private long lastOffset() {
      return offsets[count() - 1];
    }

    private void deleteTo(long sequenceNr) {
      long to = Math.min(sequenceNr, highest);
      if (to > deleted) {
        offsets = Arrays.copyOfRange(offsets, Math.toIntExact(to - deleted), count());
        deleted = to;
      }
    }
  }

  synchronized void add(FramePayload payload, long offset) {
    Entry entry = entries.computeIfAbsent(payload.persistenceId(), id -> new Entry());
    if (payload instanceof FramePayload.Write write) {
      entry.add(write, offset);
    } else if (payload instanceof FramePayload.Delete delete) {
      entry.deleteTo(delete.toSequenceNr());
    }
  }

  /** Returns the highest sequence number ever written for an id, deleted or not; 0 if none. */
  synchronized long highestSequenceNr(String persistenceId) {
    Entry entry = entries.get(persistenceId);
    return entry == null ? 0 : entry.highest;
  }

  /** Returns the distinct offsets of the frames that hold these events, ascending. */
  synchronized List<Long> frames(String persistenceId, long from, long to) {
    @Nullable Entry entry = entries.get(persistenceId);
    List<Long> frames = new ArrayList<>();
    if (entry != null) {
      long first = Math.max(from, entry.deleted + 1);
      long last = Math.min(to, entry.highest);
      for (long n = first; n <= last; n++) {
        long offset = entry.offsets[Math.toIntExact(n - entry.deleted - 1)];
        if (frames.isEmpty() || frames.get(frames.size() - 1) != offset) {
          frames.add(offset);
        }
      }
    }
    return frames;
  }

  /** Returns the first sequence number that is not deleted. */
  synchronized long firstSequenceNr(String persistenceId) {
    Entry entry = entries.get(persistenceId);
    return entry == null ? 1 : entry.deleted + 1;
  }

  /** Returns the ids with this prefix whose last event's manifest matches, in file order. */
  synchronized List<String> persistenceIds(String prefix, Predicate<String> last) {
    return entries.subMap(prefix, prefix + Character.MAX_VALUE).entrySet().stream()
        .filter(e -> e.getValue().count() > 0)
        .filter(e -> last.test(e.getValue().last))
        .sorted(Comparator.comparingLong(e -> e.getValue().lastOffset()))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Takes over the contents of another index, which must not be used afterwards. */
  synchronized void replaceWith(EventIndex other) {
    entries = other.entries;
  }

  synchronized int size() {
    return entries.size();
  }

  synchronized boolean holds(String persistenceId) {
    Entry entry = entries.get(persistenceId);
    return entry != null && entry.count() > 0;
  }
}
