package io.countersign.coordinator.internal.request;

import java.nio.file.Path;

/**
 * An empty file in a coordinator's journal directory, by which a ring takes subjects before record
 * version 5. A new local ring gets it, because it has no members of earlier releases.
 */
public final class SubjectMark {
  private SubjectMark() {}

  public static Path in(Path journal) {
    return journal.resolve("subjects");
  }
}
