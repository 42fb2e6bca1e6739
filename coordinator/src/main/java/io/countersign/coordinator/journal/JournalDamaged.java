package io.countersign.coordinator.journal;

/**
 * Corruption of journal data that may have been acknowledged. The coordinator must not start,
 * because it could forget or contradict an accepted request (I6).
 */
public final class JournalDamaged extends JournalException {
  private static final long serialVersionUID = 1L;

  JournalDamaged(String file, long offset, String reason) {
    this(
        file,
        offset,
        reason,
        "The coordinator does not start on it. Keep the file as evidence and restore a copy;"
            + " without one, requests accepted after that byte are lost");
  }

  JournalDamaged(String file, long offset, String reason, String advice) {
    super("journal damaged: " + file + " at byte " + offset + ": " + reason + ". " + advice, null);
  }
}
