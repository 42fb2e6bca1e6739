package io.countersign.coordinator.journal.internal;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The coordinator's journal of events as a sequence of frames, which the replication copies to
 * other coordinators' journals. A frame is one encoded write: consecutive events of one Akka
 * Persistence id. Only one thread at a time may append or replace.
 */
public interface JournalFrames {
  /** The most bytes of one frame, and of frames that are appended together. */
  int MAX_BYTES = 16 * 1024 * 1024;

  /** Decides which events may enter a journal. */
  @FunctionalInterface
  interface EventFilter {
    boolean accepts(String persistenceId, int serializerId, String manifest);
  }

  /** Reads the frames that the journal had when it was opened. */
  interface Reader extends Closeable {
    /** Returns the next frame, or empty after the last. */
    Optional<byte[]> next() throws IOException;
  }

  /**
   * Checks a frame that comes from elsewhere.
   *
   * @throws IOException if it is malformed, or has an event that the filter does not accept
   */
  void check(byte[] frame, EventFilter filter) throws IOException;

  /**
   * Durably appends each frame that continues the events of its persistence id, and skips the
   * others. So appending the same frames again changes nothing.
   *
   * @return true if none was skipped
   */
  boolean appendNew(List<byte[]> frames) throws IOException;

  /** Returns true if the journal has events of a frame's id, but not those just before it. */
  boolean leavesGap(byte[] frame) throws IOException;

  /** Sets who is told whenever a read finds the file damaged. It runs on the reading thread. */
  void onDamage(Consumer<String> listener);

  /** Encodes an event as the frame that continues a persistence id. */
  byte[] nextFrame(String persistenceId, int serializerId, String manifest, byte[] event)
      throws IOException;

  /** Encodes an event that has its sequence number already. */
  byte[] frame(String persistenceId, long number, int serializerId, String manifest, byte[] event)
      throws IOException;

  /** Returns the size of the journal's file. */
  long length();

  boolean isEmpty();

  /** Opens a reader. No compaction may finish during this call. */
  Reader read() throws IOException;

  /** Durably replaces all frames by those of the journal in another directory. */
  void replaceWith(Path directory) throws IOException;
}
