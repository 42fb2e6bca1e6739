package io.countersign.admin.internal.index;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Supplies the files that an approver has to take from the requester. Before approving an index,
 * such as that of an apt or RPM repository, an approver has {@link IndexCheck} compare each file
 * that it lists with their own build. But they cannot build a file that has the ring's signature in
 * it, or one that is made from such files.
 */
@FunctionalInterface
public interface RequestersFiles {
  /**
   * Returns the requester's file, to be checked against the index in place of a copy that differs
   * or is missing. It must be one of these:
   *
   * <ul>
   *   <li>exactly the approver's copy with the ring's signature added, such as a signed RPM;
   *   <li>the ring's detached signature of one of the approver's copies;
   *   <li>a part of dnf's {@code repodata} that has itself passed the check.
   * </ul>
   *
   * @param path from the approver's directory
   * @return empty if the requester has no such file, so that the index is refused
   */
  Optional<Path> find(String path) throws IOException;
}
