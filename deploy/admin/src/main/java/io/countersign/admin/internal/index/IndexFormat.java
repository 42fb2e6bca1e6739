package io.countersign.admin.internal.index;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** One kind of index. */
interface IndexFormat {
  /** Returns true if clients would take a file of this path, which begins so, for such an index. */
  boolean recognises(String path, byte[] head);

  /**
   * Reads an index and the further indexes that it names. Each of those must have its stated hash,
   * and all forms of one must say the same.
   *
   * @param path the index's, among the files
   * @throws IndexException if one is missing, differs, is malformed or too large, or names packages
   *     in a form that cannot be checked
   */
  Index read(String path, byte[] content, IndexFiles files) throws IOException;

  /**
   * Reads an index that the ring's key has signed, of which one form of each file is enough.
   *
   * @param next what {@link #read} made of the index that is to replace it
   */
  default Index readPublished(String path, byte[] content, IndexFiles files, Index next)
      throws IOException {
    return read(path, content, files);
  }

  /** Returns true if two indexes differ at most in when they were made and when they expire. */
  default boolean differOnlyInDates(String path, byte[] one, byte[] other) {
    return Arrays.equals(one, other);
  }

  /** Names the fields and files in which two indexes differ, as far as it can tell. */
  default List<String> differences(String path, byte[] one, byte[] other) {
    return List.of();
  }

  /** Returns how long after its date an index expires, or empty if it never does. */
  default Optional<Duration> validity(String path, byte[] content) {
    return Optional.empty();
  }
}
