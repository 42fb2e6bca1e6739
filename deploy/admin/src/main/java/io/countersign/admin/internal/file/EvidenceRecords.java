package io.countersign.admin.internal.file;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.form.Memo;
import io.countersign.protocol.internal.record.TrustAnchor;
import io.countersign.sheets.internal.evidence.SplitEvidence;
import java.util.List;

/**
 * Verifies the chain of configuration records that each evidence file carries, and caches the
 * result, since the files of a release nearly all carry the same chain. Thread-safe.
 */
public final class EvidenceRecords {

  /** Two chains suffice: only the entries around a change of the ring alternate between them. */
  private static final int CACHED_CHAINS = 2;

  private final Memo<List<String>, Ring> rings;

  public EvidenceRecords(TrustAnchor anchor) {
    rings = new Memo<>(CACHED_CHAINS, anchor::verify);
  }

  /** Returns the ring at the evidence's last record. The caller must not change it. */
  public synchronized Ring verify(SplitEvidence evidence) {
    return EvidenceFiles.checked(() -> rings.of(evidence.file().records()));
  }
}
