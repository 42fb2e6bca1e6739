package io.countersign.coordinator.journal;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Base class of journal failures. Each subclass calls for a different response. */
public abstract sealed class JournalException extends IOException
    permits JournalDamaged, JournalUnwritable, JournalMisused {
  private static final long serialVersionUID = 1L;

  JournalException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
