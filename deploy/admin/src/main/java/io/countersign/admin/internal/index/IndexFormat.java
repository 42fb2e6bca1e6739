package io.countersign.admin.internal.index;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Recognises and parses one kind of {@link Index}: apt's, dnf's, or a list of checksums. */
interface IndexFormat {
  /** Returns true if clients would take a file of this path, which begins so, for such an index. */
  boolean recognises(String path, byte[] head);

  /** Returns the kind of an index that this format recognises. */
  IndexKind kind(byte[] content);

  /**
   * Reads an index and the further indexes that it names. Each of those must have its stated hash,
   * and all forms of one must say the same.
   *
   * @param path the index's, among the files
   * @throws IndexException if one is missing, differs, is malformed or too large, or names packages
   *     in a form that cannot be checked
   */
  Index read(String path, byte[] content, IndexFiles files) throws IOException;

  /** As {@link #read}, for a file that the approver may have written. */
  default Index readOwn(String path, byte[] content, IndexFiles files) throws IOException {
    return read(path, content, files);
  }

  /**
   * Reads an index that the ring's key has signed, of which one form of each file is enough.
   *
   * @param next what {@link #read} made of the index that is to replace it
   */
  default Index readPublished(String path, byte[] content, IndexFiles files, Index next)
      throws IOException {
    return read(path, content, files);
  }

  /** Names what differs in two indexes that are not equal, apart from their dates. */
  default List<String> differences(String path, byte[] one, byte[] other) {
    return List.of("its content");
  }

  /** Returns how long after its date an index expires, or empty if it never does. */
  default Optional<Duration> validity(String path, byte[] content) {
    return Optional.empty();
  }
}
