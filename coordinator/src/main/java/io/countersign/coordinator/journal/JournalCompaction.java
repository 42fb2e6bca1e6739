package io.countersign.coordinator.journal;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;

/**
 * One compaction of the journal: copies all frames except those of some persistence ids to a
 * replacement file. Each frame becomes its own batch, since all are already durable.
 */
final class JournalCompaction {
  private static final int CHUNK_OCTETS = 1 << 20;

  private final JournalStore store;
  private final JournalStore.Successor to;
  private final Set<String> without;
  private final EventIndex index = new EventIndex();
  private final ByteArrayOutputStream unwritten = new ByteArrayOutputStream();
  private long copied = Frame.FILE_HEADER_OCTETS;
  private long length = Frame.FILE_HEADER_OCTETS;
  private long batch;

  JournalCompaction(JournalStore store, JournalStore.Successor to, Set<String> without) {
    this.store = store;
    this.to = to;
    this.without = Set.copyOf(without);
    unwritten.writeBytes(Frame.fileHeader());
  }

  /** Copies and syncs up to an offset, which must be the end of a batch. */
  void copy(long until) throws IOException {
    if (copied == until && unwritten.size() == 0) {
      return; // A journal that is being replaced may be lost.
    }
    try (SeekableByteChannel in = store.read()) {
      copy(in, store.name(), until);
    }
  }

  /**
   * Copies all of another journal's file, and nothing of this journal.
   *
   * @param ownLength the length of this journal, to which nothing may be written meanwhile
   */
  void copyInstead(Path other, long ownLength) throws IOException {
    try (SeekableByteChannel in = Files.newByteChannel(other)) {
      copy(in, other.toString(), in.size());
    }
    copied = ownLength;
  }

  private void copy(SeekableByteChannel in, String name, long until) throws IOException {
    while (copied < until) {
      EncodedFrame frame = JournalScan.reread(in, copied, name);
      copied += Frame.HEADER_OCTETS + frame.octets().length;
      if (!without.contains(frame.payload().persistenceId())) {
        add(frame);
      }
    }
    write();
    to.sync();
  }

  private void add(EncodedFrame frame) throws IOException {
    batch++;
    byte[] octets = Frame.encode(frame.octets(), batch, 0);
    index.add(frame.payload(), length);
    length += octets.length;
    unwritten.writeBytes(octets);
    if (unwritten.size() >= CHUNK_OCTETS) {
      write();
    }
  }

  private void write() throws IOException {
    to.write(unwritten.toByteArray());
    unwritten.reset();
  }

  /** Replaces the journal file and its index with the copy's. */
  void takeOver(EventIndex old) throws IOException {
    synchronized (old) {
      to.takeOver();
      old.replaceWith(index);
    }
  }

  /** Returns the copy's size in bytes. */
  long length() {
    return length;
  }

  /** Returns the number of the copy's last batch. */
  long batch() {
    return batch;
  }
}
