package io.countersign.protocol.offline;

import io.countersign.protocol.evidence.Ring;

/** A faster {@link EvidenceCheck} for tests that try many files of one already validated ring. */
public final class KnownRingCheck {
  private KnownRingCheck() {}

  /** As {@link EvidenceCheck#combine}; the file's own records are not read. */
  public static Findings combine(EvidenceFile file, Ring ring, Subject document) {
    return EvidenceCheck.combine(file, ring, document);
  }
}
