package io.countersign.admin.internal.index;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A parsed index: a file that lists other files with their hashes, such as apt's {@code Release}.
 * It reaches those files, and the packages that they list in turn.
 */
interface Index {
  /** Returns what an earlier index of the same repository also has, such as origin and suite. */
  String identity();

  Optional<Instant> date();

  Optional<Instant> validUntil();

  /** Returns an element for each file of each entry, so one path can appear more than once. */
  List<IndexedFile> files();

  /**
   * Checks the fields of a file's entry that clients act on against the package itself.
   *
   * @param copy has the size and the digests of the entry
   * @throws IndexException that names the file and the field
   */
  void requireAgrees(IndexedFile file, Path copy) throws IOException;

  /** Orders two versions of a package as this index's clients do. */
  int compareVersions(String one, String other);

  /** Returns what should make an approver look again, in lines that are safe to show. */
  default List<String> warnings(Optional<Index> published) {
    return List.of();
  }

  /** Returns the routine limits of the check, in lines that are safe to show. */
  default List<String> notes() {
    return List.of();
  }
}
