package io.countersign.admin.internal.index;

import java.util.List;

/**
 * A difference between a repository's new index and the one that is published now. All its text
 * comes from the indexes, and is untrusted.
 *
 * @param name a package's, or the path of a file in a list of checksums
 * @param architecture empty if there is none
 * @param from the published version; empty if it is added, or has no version
 * @param to the new version; empty if it is removed, or has no version
 * @param lists the parts of the index in which it changes, such as {@code main/binary-amd64}; empty
 *     if the index has no parts
 */
public record PackageChange(
    Kind kind, String name, String architecture, String from, String to, List<String> lists) {
  /** In the order in which an approver should read them. */
  public enum Kind {
    /** The highest version is lower than before. */
    DOWNGRADED,
    /** The package is gone, or one of its older versions is. */
    REMOVED,
    /** The same version has another file or another entry. */
    REPLACED,
    /** The package is new, or a version below its highest is. */
    ADDED,
    /** The highest version is higher than before. */
    UPGRADED
  }

  public PackageChange {
    lists = List.copyOf(lists);
  }
}
