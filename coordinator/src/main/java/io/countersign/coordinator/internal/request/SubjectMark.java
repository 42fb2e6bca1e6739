package io.countersign.coordinator.internal.request;

import java.nio.file.Path;

/**
 * Locates the empty marker file, in a coordinator's journal directory, that lets a ring accept
 * requests with subjects before record version 5. A new local ring gets the marker, because it has
 * no members of earlier releases. A subject is the field that describes the file behind the bytes
 * to sign.
 */
public final class SubjectMark {
  private SubjectMark() {}

  public static Path in(Path journal) {
    return journal.resolve("subjects");
  }
}
