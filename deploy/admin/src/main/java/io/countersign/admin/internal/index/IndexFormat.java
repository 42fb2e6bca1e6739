package io.countersign.admin.internal.index;

import java.io.IOException;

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
}
