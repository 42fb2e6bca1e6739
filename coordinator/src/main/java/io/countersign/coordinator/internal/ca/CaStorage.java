package io.countersign.coordinator.internal.ca;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Durable, named values in folders. Thread-safe for one writer and any readers.
 *
 * <p>The setting {@code countersign.ca-storage.class} names the implementation, which has a
 * constructor that takes a map of these settings and does no I/O.
 */
public interface CaStorage extends Closeable {
  /** The names of folders and values. */
  Pattern NAME = Pattern.compile("[0-9a-z]{1,140}");

  /** Returns a value, or empty if there is none. */
  Optional<byte[]> read(String folder, String name) throws IOException;

  /** Creates or replaces a value atomically. It is durable when this returns. */
  void write(String folder, String name, byte[] value) throws IOException;

  /**
   * Returns names in a fixed order.
   *
   * @param after the last name of the previous page; empty for the first page
   */
  List<String> names(String folder, String after, int limit) throws IOException;
}
