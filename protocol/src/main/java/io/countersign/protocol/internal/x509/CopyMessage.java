package io.countersign.protocol.internal.x509;

import io.countersign.protocol.thresholdrsa.Octets;

/** Messages with which a coordinator stores and reads a device's copies of issued certificates. */
public sealed interface CopyMessage {
  /**
   * Appends lines to a device's copies of a key's certificates. Each line is a value, a space and a
   * name. This message and {@link AskCopies} are sent only to a device that announces format
   * version 5.
   */
  record KeepCopies(long id, String key, Octets lines) implements CopyMessage {}

  /** Asks for one page of a key's stored lines, from a position in bytes. */
  record AskCopies(long id, String key, long from, boolean namesOnly) implements CopyMessage {}

  /**
   * The reply to {@link KeepCopies} and {@link AskCopies}.
   *
   * @param size of all lines in bytes; -1 if the device cannot keep or read them
   * @param next the position after this page
   */
  record CopiesKept(long id, long size, long next, Octets lines) implements CopyMessage {
    public static final int PAGE_BYTES = 512 * 1024;
    public static final long MAX_BYTES = 4L << 30;
  }
}
