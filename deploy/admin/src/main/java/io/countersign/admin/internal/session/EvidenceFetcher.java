package io.countersign.admin.internal.session;

import io.countersign.admin.internal.file.EvidenceFiles;
import io.countersign.admin.internal.file.EvidenceRecords;
import io.countersign.admin.internal.file.SplitEvidence;
import io.countersign.protocol.internal.record.TrustAnchor;
import io.countersign.protocol.offline.EvidenceFile;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Fetches evidence for one session, and the records and list of a batch only once. Thread-safe. */
public final class EvidenceFetcher {
  private @Nullable EvidenceRecords records;

  /** The last evidence of a batch or grant that came whole. */
  private volatile @Nullable SplitEvidence known;

  /** True while the coordinator leaves out what is known, which those up to 0.6.0 never do. */
  private volatile boolean shortens;

  /** Returns the evidence of a signed request, unverified. */
  public SplitEvidence fetch(SigningSession session, String id) throws InterruptedException {
    if (shortens) {
      return download(session, id);
    }
    // Whole files are fetched one at a time, since one may take much of the heap.
    synchronized (this) {
      return download(session, id);
    }
  }

  private SplitEvidence download(SigningSession session, String id) throws InterruptedException {
    SplitEvidence shared = known;
    if (shared != null) {
      List<String> history = shared.file().records();
      String path = "/v1/requests/" + id + "/evidence?known=" + history.size();
      SplitEvidence own = parse(session.access().coordinators().get(path, Duration.ZERO));
      if (!own.file().records().isEmpty()) {
        return remember(own);
      }
      if (own.parent().equals(shared.parent())) {
        shortens = true;
        return new SplitEvidence(own.file().withRecords(history), shared.list());
      }
    }
    return remember(parse(session.evidence(id)));
  }

  private SplitEvidence remember(SplitEvidence whole) {
    shortens = false;
    known = whole.parent().isPresent() ? whole : null;
    return whole;
  }

  private static SplitEvidence parse(byte[] bytes) {
    return EvidenceFiles.checked(() -> SplitEvidence.of(EvidenceFile.parse(bytes)));
  }

  /** Returns the verifier of records under the session's pinned ring. */
  public synchronized EvidenceRecords records(SigningSession session) {
    if (records == null) {
      records = new EvidenceRecords(TrustAnchor.of(session.ring().genesis()));
    }
    return records;
  }
}
