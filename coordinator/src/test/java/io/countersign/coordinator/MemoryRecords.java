package io.countersign.coordinator;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.wire.RecordTaker;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** An in-memory store of configuration records that can simulate a full disk. */
public final class MemoryRecords implements RecordTaker.Keeper {
  private final Map<Long, String> texts = new ConcurrentHashMap<>();
  private volatile boolean full;

  /** The records that another coordinator has stored. */
  public final Map<Long, String> shared = new ConcurrentHashMap<>();

  /** Counts the calls of {@link #text}. */
  public final AtomicInteger reads = new AtomicInteger();

  /** Returns a store that holds record 0, as a real node's does. */
  public static MemoryRecords from(String first) {
    MemoryRecords records = new MemoryRecords();
    records.texts.put(0L, first);
    return records;
  }

  public void fill(boolean now) {
    full = now;
  }

  @Override
  public void keep(Ring.Next next) throws IOException {
    if (full) {
      throw new IOException("No space left on device");
    }
    texts.put(next.sequence(), next.text());
  }

  @Override
  public Optional<String> waiting(long sequence) {
    return Optional.ofNullable(shared.get(sequence));
  }

  @Override
  public Optional<String> text(long sequence) {
    reads.incrementAndGet();
    return Optional.ofNullable(texts.get(sequence));
  }
}
