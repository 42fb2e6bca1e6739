package io.countersign.admin.internal.index;

import io.countersign.protocol.thresholdrsa.Octets;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A file that an {@link Index} lists, directly or through one of its lists of packages.
 *
 * @param path from the repository's root, with slashes
 * @param digests in lower-case hex, by Java's name of the hash function
 * @param of the package that it is, or is a part of; empty in a list of checksums
 * @param entry the SHA-256 hash of all that the index says of it, which shows an unchanged entry
 * @param list names the part of the index that has the entry, if clients choose among parts, such
 *     as {@code main/binary-amd64}; otherwise empty
 */
record IndexedFile(
    String path,
    OptionalLong size,
    Map<String, String> digests,
    Optional<PackageName> of,
    Octets entry,
    String list) {
  IndexedFile(
      String path,
      OptionalLong size,
      Map<String, String> digests,
      Optional<PackageName> of,
      Octets entry) {
    this(path, size, digests, of, entry, "");
  }

  /** Is equal for a file whose entry has not changed. */
  record Key(String list, String path, Octets entry) {}

  Key key() {
    return new Key(list, path, entry);
  }

  /** A package as its entry names it. */
  record PackageName(String name, String version, String architecture) {}
}
