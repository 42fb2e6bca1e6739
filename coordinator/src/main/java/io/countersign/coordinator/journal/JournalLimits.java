package io.countersign.coordinator.journal;

/** Bounds of the embedded journal. */
final class JournalLimits {
  static final int VERSION = 1;

  /** Longest payload of a frame, in bytes: one atomic write. */
  static final int FRAME_BYTES = 8 * 1024 * 1024;

  /** Longest batch, in bytes. Recovery holds at most one batch in memory. */
  static final int BATCH_BYTES = 2 * FRAME_BYTES;

  /** Submissions that may wait for the disk; more fail at once. */
  static final int WAITING = 10_000;

  private JournalLimits() {}
}
