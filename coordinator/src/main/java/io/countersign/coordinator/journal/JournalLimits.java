package io.countersign.coordinator.journal;

/** Bounds of the embedded journal. */
final class JournalLimits {
  static final int VERSION = 1;

  /**
   * Longest payload of a frame, in bytes: one atomic write, such as the largest CRL and its
   * approvals.
   */
  static final int FRAME_BYTES = 10 * 1024 * 1024;

  /** Longest batch, in bytes. Recovery holds at most one batch in memory. */
  static final int BATCH_BYTES = 16 * 1024 * 1024;

  /** Submissions that may wait for the disk; more fail at once. */
  static final int WAITING = 10_000;

  private JournalLimits() {}
}
