package io.countersign.protocol.log;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * Storage for a {@link NodeLog}: numbered segments, of which only the last (the tail) is appended
 * to. The operations are small, so that tests can crash between any two and a simulator can drop
 * unsynced data. Not thread-safe.
 */
public interface LogStore extends Closeable {

  /** Returns the numbers of the existing segments, ascending. */
  List<Integer> segments() throws IOException;

  /** Returns a segment's name for messages, such as its path. Segment 0 means the whole store. */
  String name(int segment);

  /** Opens a segment for reading from a byte offset. */
  InputStream read(int segment, long from) throws IOException;

  /** Durably creates an empty segment, or reuses an empty one, and makes it the tail. */
  void begin(int segment) throws IOException;

  /**
   * Makes an existing segment the tail and syncs it. Bytes from {@code settled} on are rewritten
   * first, because after a failed sync the operating system may wrongly treat them as durable.
   *
   * @param length the segment's length in bytes
   */
  void resume(int segment, long settled, long length) throws IOException;

  /**
   * Durably copies everything after the first {@code length} bytes of a segment to a separate file,
   * then truncates the segment.
   *
   * @return the copy's name, for messages
   */
  String setAside(int segment, long length, Instant now) throws IOException;

  /** Appends lines, each including its line feed, to the tail. Does not sync. */
  void write(List<byte[]> lines) throws IOException;

  /** Makes everything written so far durable. */
  void sync() throws IOException;

  /**
   * Returns the executor for a {@link GroupCommitter}'s writes. If empty, the committer starts its
   * own thread. A simulator supplies one to control timing.
   */
  default Optional<Executor> writer() {
    return Optional.empty();
  }

  /** Durably truncates the tail, to remove the remains of a failed write or sync. */
  void rewind(long length) throws IOException;
}
