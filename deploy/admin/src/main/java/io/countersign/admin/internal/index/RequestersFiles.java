package io.countersign.admin.internal.index;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** The files that an index names and no approver can build, because they need a signature. */
@FunctionalInterface
public interface RequestersFiles {
  /**
   * Returns the requester's file, if it is exactly the approver's copy with the ring's signature, a
   * detached signature of a copy, or repodata that has been followed. It is asked only if the copy
   * differs or is missing, and the file is then checked against the index in the copy's place.
   *
   * @param path from the approver's directory
   */
  Optional<Path> find(String path) throws IOException;
}
