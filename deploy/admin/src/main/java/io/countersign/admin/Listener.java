package io.countersign.admin;

import java.util.List;

/**
 * The receiver of an operation's progress and questions. The lines are for people, and may quote
 * other parties: escape them for the place where they are shown.
 */
@FunctionalInterface
public interface Listener {
  /** Shows nothing and agrees to everything. */
  Listener SILENT = line -> {};

  void progress(String line);

  /**
   * Shows what a step that cannot be undone will do, and returns true if it may go ahead. By
   * default it may.
   */
  default boolean confirm(List<String> consequences) {
    consequences.forEach(this::progress);
    return true;
  }
}
