package io.countersign.coordinator.journal;

import io.countersign.coordinator.journal.internal.EventSource;
import io.countersign.coordinator.journal.internal.JournalFrames;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The embedded journal, independent of Akka: appends, replays and lists events. An append completes
 * only after fsync. Thread-safe: one thread writes, and each reader has its own channel.
 */
public final class JournalFile implements Closeable {
  private final JournalStore store;
  private final EventIndex index;
  private final JournalWriter writer;
  private final Optional<String> torn;
  private final DamageWatch watch = new DamageWatch();

  private JournalFile(
      JournalStore store, EventIndex index, JournalWriter writer, Optional<String> torn) {
    this.store = store;
    this.index = index;
    this.writer = writer;
    this.torn = torn;
  }

  /**
   * Opens or creates the journal in a directory.
   *
   * @throws JournalDamaged if it is not as it was written; the coordinator must not start
   * @throws io.countersign.protocol.log.LogInUse if another process has it
   */
  public static JournalFile open(Path folder, Clock clock) throws IOException {
    return open(FileJournalStore.open(folder), clock);
  }

  /** Opens the journal in a store; the store is closed if that fails. */
  public static JournalFile open(JournalStore store, Clock clock) throws IOException {
    EventIndex index = new EventIndex();
    boolean opened = false;
    try {
      JournalScan.Recovered recovered = new JournalScan(store, index).run(clock.instant());
      JournalWriter writer = new JournalWriter(store, index, recovered.length(), recovered.batch());
      writer.start();
      opened = true;
      return new JournalFile(store, index, writer, recovered.torn());
    } finally {
      if (!opened) {
        store.close();
      }
    }
  }

  /**
   * Returns the file to which an interrupted, unacknowledged write was moved at opening, if any.
   */
  public Optional<String> torn() {
    return torn;
  }

  /**
   * Returns the persistence ids whose last event matches, ordered by when that event was written.
   *
   * @param prefix required prefix of the ids; empty for all
   * @param last tests the serializer manifest of the last event
   */
  public List<String> persistenceIds(String prefix, Predicate<String> last) {
    return index.persistenceIds(prefix, last);
  }

  /** Returns the number of persistence ids. */
  public int size() {
    return index.size();
  }

  /** Returns true if the persistence id has events. */
  public boolean holds(String persistenceId) {
    return index.holds(persistenceId);
  }

  /**
   * Appends frames atomically.
   *
   * @return completes when they are durable; fails with {@link JournalUnwritable} if they were not
   *     stored, or with {@link JournalMisused} if one is out of sequence
   */
  CompletionStage<Void> append(List<EncodedFrame> frames) {
    return writer.submit(frames);
  }

  /** Returns an id's highest sequence number, or 0, once all earlier appends have finished. */
  CompletionStage<Long> highestSequenceNr(String persistenceId) {
    return writer
        .submit(List.of())
        .handle((done, failed) -> index.highestSequenceNr(persistenceId));
  }

  /** One event and its sequence number. */
  record Numbered(long sequenceNr, StoredEvent event) {}

  /**
   * Reads events from the file, in order, blocking.
   *
   * @param most how many at most
   * @throws JournalDamaged if an event is no longer as it was written
   */
  void replay(String persistenceId, long from, long to, long most, Consumer<Numbered> consumer)
      throws IOException {
    long left = most;
    long first;
    List<Long> frames;
    SeekableByteChannel open;
    synchronized (index) {
      first = Math.max(from, index.firstSequenceNr(persistenceId));
      frames = index.frames(persistenceId, first, to);
      if (frames.isEmpty() || left <= 0) {
        return;
      }
      open = store.read();
    }
    try (SeekableByteChannel in = open) {
      for (long offset : frames) {
        FramePayload.Write write = watch.during(() -> read(in, offset, persistenceId));
        for (int i = 0; i < write.events().size(); i++) {
          long sequenceNr = write.firstSequenceNr() + i;
          if (sequenceNr >= first && sequenceNr <= to && left > 0) {
            consumer.accept(new Numbered(sequenceNr, write.events().get(i)));
            left--;
          }
        }
      }
    }
  }

  /** Passes the first event of a persistence id, if any, to the reader. Blocks. */
  public void first(String persistenceId, JournalArchive.Reader reader) throws IOException {
    replay(
        persistenceId,
        1,
        1,
        1,
        one -> reader.event(one.event().serializerManifest(), one.event().octets()));
  }

  /** Returns the journal's frames, for replication. Their type is internal. */
  public JournalFrames frames() {
    return new FileFrames(store, index, writer, watch);
  }

  /** Returns a reader of the durable events. Its type is internal. */
  public EventSource source() {
    return new EventSource() {
      @Override
      public Part after(String position, Predicate<String> manifests) throws IOException {
        try (SeekableByteChannel in = store.read()) {
          // A compaction may have replaced the file with a shorter one.
          long end = Math.min(writer.length(), in.size());
          return FileEvents.after(in, end, store.name(), position, manifests, (write, at) -> {});
        }
      }

      @Override
      public List<Event> events(String id) throws IOException {
        List<Event> events = new ArrayList<>();
        replay(
            id,
            1,
            Long.MAX_VALUE,
            Long.MAX_VALUE,
            one -> events.add(FileEvents.of(id, one.event())));
        return events;
      }
    };
  }

  private FramePayload.Write read(SeekableByteChannel in, long offset, String persistenceId)
      throws IOException {
    if (JournalScan.reread(in, offset, store.name()).payload() instanceof FramePayload.Write write
        && write.persistenceId().equals(persistenceId)) {
      return write;
    }
    throw new JournalDamaged(store.name(), offset, "another frame than was written there");
  }

  /** Returns the directory for archives, or empty if the store cannot compact. */
  public Optional<Path> folder() {
    return store.folder();
  }

  /**
   * Compacts the journal: copies all other ids to a new file while writing continues, then switches
   * to it. Blocks.
   *
   * @param ids the ids to drop, which the caller has archived; nothing more may be written for them
   * @throws IOException if compaction fails, or the store cannot compact; the journal is then
   *     unchanged
   */
  public void remove(Set<String> ids) throws IOException {
    try (JournalStore.Successor to =
        store
            .successor()
            .orElseThrow(() -> new IOException(store.name() + " cannot be compacted"))) {
      JournalCompaction renewal = new JournalCompaction(store, to, ids);
      renewal.copy(writer.length());
      JournalWriter.await(writer.submit(renewal));
    }
  }

  /** Waits for pending appends, then closes the file and unlocks the directory. */
  @Override
  public void close() throws IOException {
    writer.stop();
    store.close();
  }
}
