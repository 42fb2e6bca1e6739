package io.countersign.sheets.internal.evidence;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.internal.policy.LimitRule;
import io.countersign.protocol.offline.EvidenceReport;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.Optional;

/** Checks a document against the limits that its key had, which needs more than its digest. */
public final class EvidenceLimits {
  private EvidenceLimits() {}

  /**
   * Applies the limits that need no clock. A document over 1 MiB is not kept, and so not checked.
   *
   * @param ring the configuration at the time of signing
   * @param found the result of verifying the evidence for this document
   * @param content the document, if it was kept
   * @return {@code found}
   * @throws io.countersign.protocol.evidence.EvidenceException {@code content:limit}
   */
  public static EvidenceReport require(Ring ring, EvidenceReport found, Optional<Octets> content) {
    SigningRequest request = found.findings().request();
    if (request.form().equals(SigningRequest.FORM_CONTENT)) {
      LimitRule.requireFormat(
          ring, ring.key(request.key()).orElseThrow(), request, content.orElse(null));
    }
    if (RequestKind.of(request) != RequestKind.DOCUMENT && content.isPresent()) {
      LimitRule.requireTimeless(
          ring, ring.key(request.key()).orElseThrow(), request.purpose(), content.get());
    }
    return found;
  }
}
