package io.countersign.coordinator.journal;

/**
 * Corruption of journal data that may have been acknowledged. The coordinator must not start,
 * because it could forget or contradict an accepted request (I6).
 */
public final class JournalDamaged extends JournalException {
  private static final long serialVersionUID = 1L;

  private final String damage;
  private final boolean corrupt;

  /** Creates the failure for bytes that are not as they were written. */
  JournalDamaged(String file, long offset, String reason) {
    this(
        file,
        offset,
        reason,
        "One of several coordinators copies another's journal by itself. A ring's only one does not"
            + " start on it. Keep the file as evidence and restore a copy;"
            + " without one, requests accepted after that byte are lost",
        /* corrupt= */ true);
  }

  /** Creates the failure for a file that no other coordinator's journal should replace. */
  JournalDamaged(String file, long offset, String reason, String advice) {
    this(file, offset, reason, advice, /* corrupt= */ false);
  }

  private JournalDamaged(String file, long offset, String reason, String advice, boolean corrupt) {
    super("journal damaged: " + file + " at byte " + offset + ": " + reason + ". " + advice, null);
    this.damage = file + " at byte " + offset + ": " + reason;
    this.corrupt = corrupt;
  }

  /** Returns where the damage is and what it is, without advice. */
  public String damage() {
    return damage;
  }

  /** Returns true if a copy of another coordinator's journal is the cure, where there is one. */
  public boolean isCorrupt() {
    return corrupt;
  }
}
