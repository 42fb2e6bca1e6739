package io.countersign.admin.internal.file;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.form.Memo;
import io.countersign.protocol.internal.record.TrustAnchor;
import java.util.List;

/**
 * Verifies the configuration records of evidence, once for all files that have the same.
 * Thread-safe.
 */
public final class EvidenceRecords {
  /** Entries are signed nearly in order, so only those around a change of the ring alternate. */
  private static final int HISTORIES = 2;

  private final Memo<List<String>, Ring> rings;

  public EvidenceRecords(TrustAnchor anchor) {
    rings = new Memo<>(HISTORIES, anchor::verify);
  }

  /** Returns the ring at the evidence's last record. The caller must not change it. */
  public synchronized Ring verify(SplitEvidence evidence) {
    return EvidenceFiles.checked(() -> rings.of(evidence.file().records()));
  }
}
