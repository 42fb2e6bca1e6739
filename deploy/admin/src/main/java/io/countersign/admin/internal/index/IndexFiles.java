package io.countersign.admin.internal.index;

import io.countersign.client.internal.http.WebAddress;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Optional;

/** The files of a repository: in an approver's directory, or where it is published. Thread-safe. */
public interface IndexFiles {
  /**
   * Opens a file, or returns empty if there is none.
   *
   * @param path from the repository's root, with slashes
   * @throws IndexException if the path leaves that root
   */
  Optional<InputStream> open(String path) throws IOException;

  /** Returns true if {@link #open} would find the file. */
  default boolean has(String path) throws IOException {
    Optional<InputStream> found = open(path);
    if (found.isPresent()) {
      found.get().close();
    }
    return found.isPresent();
  }

  /**
   * Returns the files below a directory, or below an HTTP or HTTPS URL.
   *
   * @param option names the place in a message
   */
  static IndexFiles at(String option, String place) {
    return isUrl(place)
        ? new WebFiles(WebAddress.parse(option, place))
        : new DirectoryFiles(Path.of(place));
  }

  static boolean isUrl(String place) {
    return place.matches("(?is)https?://.*");
  }
}
