package io.countersign.admin.internal.signing.agenda;

import io.countersign.client.internal.Prepared;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

/**
 * The signatures that one of the ring's keys makes for an {@link Agenda}. {@link AgendaSigning} has
 * the part prepare them as one request, a batch, and write the results once that is signed.
 */
interface AgendaPart {
  /** Returns the key's name in the ring. */
  String key();

  /** Returns the entries of a new batch, with whatever {@link #write} needs in their state. */
  List<Prepared> prepare(Instant time) throws IOException, InterruptedException;

  /**
   * Writes the results into a directory, and returns their files. It may be repeated.
   *
   * @param items from {@link #prepare}, possibly in an earlier run
   * @param values the verified signature of each item
   */
  List<Path> write(List<Prepared> items, List<Octets> values, Path folder)
      throws IOException, InterruptedException;
}
