package io.countersign.deploy.cli.internal.file;

import io.countersign.deploy.client.Document;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.internal.policy.LimitRule;
import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.protocol.offline.EvidenceReport;

/** Checks a document against the limits that its key had, which needs more than its digest. */
public final class EvidenceLimits {
  private EvidenceLimits() {}

  /**
   * Applies the limits that need no clock. A document over 1 MiB is not kept, and so not checked.
   *
   * @param found the result of verifying the file for this document
   * @return {@code found}
   * @throws io.countersign.protocol.evidence.EvidenceException {@code content:limit}
   */
  public static EvidenceReport require(EvidenceFile file, EvidenceReport found, Document document) {
    SigningRequest request = found.findings().request();
    if (!request.purpose().equals(Purposes.DOCUMENT) && document.content().isPresent()) {
      Ring ring = Ring.pinned(file.records().get(0), found.findings().genesis());
      file.records().stream().skip(1).forEach(record -> ring.take(ring.next(record)));
      LimitRule.requireTimeless(
          ring, ring.key(request.key()).orElseThrow(), request.purpose(), document.content().get());
    }
    return found;
  }
}
