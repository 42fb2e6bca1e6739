package io.countersign.admin.internal.session;

import io.countersign.admin.internal.file.EvidenceFiles;
import io.countersign.admin.internal.file.EvidenceRecords;
import io.countersign.client.internal.Answer;
import io.countersign.protocol.internal.record.TrustAnchor;
import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.sheets.internal.evidence.SplitEvidence;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * Downloads the evidence of signatures from the coordinator. All signatures of a batch share the
 * ring's configuration records and the batch's list, so after the first download it asks the
 * coordinator to leave those out, and adds them from memory. Thread-safe.
 */
public final class EvidenceFetcher {
  private static final int KEPT_SLICES = 4;

  private @Nullable EvidenceRecords records;

  /** The last complete evidence of a signature under a batch or grant. */
  private volatile @Nullable SplitEvidence lastComplete;

  /** True while the coordinator leaves out the shared parts. */
  private volatile boolean omitsSharedParts;

  /** The evidence of the slices that were fetched last, by the id of their order. */
  private final SequencedMap<String, SplitEvidence> slices = new LinkedHashMap<>();

  /**
   * Returns the unverified evidence behind an answer. The entries of a slice share one download.
   */
  public SplitEvidence fetch(SigningSession session, Answer signed) throws InterruptedException {
    if (signed.slice().isEmpty()) {
      return fetch(session, signed.status().id());
    }
    SplitEvidence shared = ofSlice(session, signed.slice().get().order());
    return new SplitEvidence(
        EvidenceFiles.checked(
            () -> shared.file().ofEntry(signed.slice().get().slot(), signed.signature())),
        shared.list());
  }

  private synchronized SplitEvidence ofSlice(SigningSession session, String order)
      throws InterruptedException {
    SplitEvidence known = slices.get(order);
    if (known == null) {
      known = download(session, order);
      slices.put(order, known);
      if (slices.size() > KEPT_SLICES) {
        slices.pollFirstEntry();
      }
    }
    return known;
  }

  /** Returns the evidence of a signed request, unverified. */
  public SplitEvidence fetch(SigningSession session, String id) throws InterruptedException {
    if (omitsSharedParts) {
      return download(session, id);
    }
    // Whole files are fetched one at a time, since one may take much of the heap.
    synchronized (this) {
      return download(session, id);
    }
  }

  private SplitEvidence download(SigningSession session, String id) throws InterruptedException {
    SplitEvidence shared = lastComplete;
    if (shared != null) {
      List<String> history = shared.file().records();
      String path = "/v1/requests/" + id + "/evidence?known=" + history.size();
      SplitEvidence answer = parse(session.access().coordinators().get(path, Duration.ZERO));
      if (!answer.file().records().isEmpty()) {
        return remember(answer);
      }
      if (answer.parent().equals(shared.parent())) {
        omitsSharedParts = true;
        return new SplitEvidence(answer.file().withRecords(history), shared.list());
      }
    }
    return remember(parse(session.evidence(id)));
  }

  private SplitEvidence remember(SplitEvidence complete) {
    omitsSharedParts = false;
    lastComplete = complete.parent().isPresent() ? complete : null;
    return complete;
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
