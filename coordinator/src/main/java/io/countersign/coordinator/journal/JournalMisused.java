package io.countersign.coordinator.journal;

/** An invalid write: its sequence number is wrong, or it is too large. */
public final class JournalMisused extends JournalException {
  private static final long serialVersionUID = 1L;

  JournalMisused(String message) {
    super(message, null);
  }
}
