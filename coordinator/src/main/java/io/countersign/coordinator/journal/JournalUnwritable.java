package io.countersign.coordinator.journal;

import org.jspecify.annotations.Nullable;

/**
 * A failure to make a batch durable. The batch is not acknowledged, and the next write first
 * removes its remains. If the process ends before that, the whole batch may be found at the next
 * start, as after any crash.
 */
public final class JournalUnwritable extends JournalException {
  private static final long serialVersionUID = 1L;

  JournalUnwritable(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
