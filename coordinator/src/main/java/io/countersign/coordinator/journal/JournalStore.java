package io.countersign.coordinator.journal;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * Append-only byte storage under a {@link JournalFile}. The operations are few and small, so that a
 * test can crash the process between any two. One thread writes; read channels are independent of
 * it.
 */
public interface JournalStore extends Closeable {

  /** Returns a name for messages, such as the file's path. */
  String name();

  /** Returns the directory for archives, or empty if this store cannot compact. */
  default Optional<Path> folder() {
    return Optional.empty();
  }

  /** Opens a read channel, which the caller must close. */
  SeekableByteChannel read() throws IOException;

  /**
   * Makes the first {@code length} bytes durable and continues writing after them. Bytes from
   * {@code settled} on are rewritten, because after a failed fsync the kernel may wrongly consider
   * them stored.
   */
  void resume(long settled, long length) throws IOException;

  /**
   * Durably moves everything after {@code length} bytes to a separate file.
   *
   * @return that file's location
   */
  String setAside(long length, Instant now) throws IOException;

  /** Writes at the end; not durable yet. */
  void write(byte[] octets) throws IOException;

  /** Makes everything written durable before it returns. */
  void sync() throws IOException;

  /**
   * Returns the executor for writes, or empty to give the journal its own thread. The simulator
   * uses this to control timing.
   */
  default Optional<Executor> writer() {
    return Optional.empty();
  }

  /**
   * Creates a replacement file for compaction.
   *
   * @return empty if this store cannot compact
   * @throws IOException also if there is no space for a full copy of the journal
   */
  default Optional<Successor> successor() throws IOException {
    return Optional.empty();
  }

  /** A replacement for the journal file. Closing deletes it unless it has taken over. */
  interface Successor extends Closeable {
    /** Writes at its end; not durable yet. */
    void write(byte[] octets) throws IOException;

    /** Makes everything written durable before it returns. */
    void sync() throws IOException;

    /** Replaces the journal with this file, quickly. If this fails, nothing has changed. */
    void takeOver() throws IOException;
  }

  /** Durably truncates the journal, to remove what a failed write or sync left. */
  void rewind(long length) throws IOException;
}
