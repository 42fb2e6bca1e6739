package io.countersign.admin.internal.index;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** Finds the form of a package that an earlier round has signed inside, whose hash an index has. */
@FunctionalInterface
public interface SignedInside {
  SignedInside NONE = (_, _) -> Optional.empty();

  /**
   * Returns a file that is exactly the approver's unsigned copy with the ring's signature, or empty
   * if there is none. It is asked only about a copy that differs from the index, and the file is
   * then checked against the index in the copy's place.
   *
   * @param path the package's, from the approver's directory
   */
  Optional<Path> signedForm(String path, Path copy) throws IOException;

  /**
   * Returns a file that no approver can build and that is checked otherwise, such as a detached
   * signature of one of their copies. It is asked only about a new file without a copy.
   */
  default Optional<Path> withoutCopy(String path) throws IOException {
    return Optional.empty();
  }
}
