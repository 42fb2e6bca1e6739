package io.countersign.deploy.audit;

import java.util.List;

/**
 * Log checkpoints (heads) that a node signed and others recorded, but that its own log lacks.
 * Immutable.
 *
 * @param shown the first {@link #MOST_SHOWN}
 * @param count the total number
 */
public record Contradictions(List<Contradiction> shown, long count) {
  /** Maximum number of contradictions listed individually. */
  public static final int MOST_SHOWN = 20;

  static final Contradictions NONE = new Contradictions(List.of(), 0);

  public Contradictions {
    shown = List.copyOf(shown);
  }

  /** The kind of tampering that a contradiction proves. */
  public enum Kind {
    /** The log ends before the checkpoint: it was cut off, or replaced by an older copy. */
    TRUNCATED,
    /** The log has a different entry at that position: it diverged from an older state. */
    FORKED
  }

  /**
   * One missing checkpoint.
   *
   * @param witness the node that recorded it
   * @param record the entry's number in the witness's log
   * @param n the checkpoint's position, as signed by the audited node
   * @param hash the expected hash of the seal line at that position, 64 hexadecimal digits
   */
  public record Contradiction(Kind kind, String witness, long record, long n, String hash) {}
}
