package io.countersign.admin.internal.index;

import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/** The files of a repository: in an approver's directory, or where it is published. */
public interface IndexFiles {
  /**
   * Opens a file, or returns empty if there is none.
   *
   * @param path from the repository's root, with slashes
   * @throws IndexException if the path leaves that root
   */
  Optional<InputStream> open(String path) throws IOException;
}
