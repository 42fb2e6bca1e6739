package io.countersign.sheets.internal.evidence;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.Use;
import io.countersign.protocol.evidence.internal.oidc.JobFacts;
import io.countersign.protocol.evidence.internal.request.Slice;
import io.countersign.protocol.offline.EvidenceCheck;
import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.protocol.offline.EvidenceReport;
import io.countersign.protocol.offline.Subject;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.Optional;

/**
 * The unverified evidence of one signature, in two parts. A signature made in a batch carries the
 * batch's whole list of documents; holding that list apart lets all signatures of the batch share
 * one copy in memory.
 *
 * @param file the evidence with an empty list
 * @param list the content of the batch or grant; empty if there is none
 */
public record SplitEvidence(EvidenceFile file, Octets list) {
  public static SplitEvidence of(EvidenceFile whole) {
    return whole
        .use()
        .map(use -> new SplitEvidence(whole.withList(Octets.EMPTY), use.content()))
        .orElseGet(() -> new SplitEvidence(whole, Octets.EMPTY));
  }

  /** Returns the complete evidence file, with the list put back. */
  public EvidenceFile whole() {
    return file.withList(list);
  }

  /** Returns the request that was signed, as the evidence states it. */
  public SigningRequest request() {
    return EvidenceCheck.claimedRequest(file, list);
  }

  /** Returns that request's id. */
  public Octets requestId() {
    return file.entrySignature().isPresent()
        ? Slice.id(request())
        : JobFacts.unverified(file.signedRequest()).id();
  }

  /** Returns the JWS of the batch or grant. */
  public Optional<String> parent() {
    return file.use().map(Use::parent);
  }

  /**
   * Verifies the evidence, except for its configuration records: the caller has verified those, and
   * passes the result as {@code ring}.
   */
  public EvidenceReport report(Ring ring, Subject document, Optional<Octets> signature) {
    return EvidenceCheck.reportUnder(file, list, ring, document, signature);
  }
}
