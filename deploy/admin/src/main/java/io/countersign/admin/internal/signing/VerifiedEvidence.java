package io.countersign.admin.internal.signing;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.file.EvidenceFiles;
import io.countersign.admin.internal.file.SignatureOutput;
import io.countersign.admin.internal.session.SigningSession;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.Reply;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.record.TrustAnchor;
import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.protocol.offline.Findings;
import io.countersign.protocol.offline.Subject;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.evidence.SplitEvidence;
import java.util.List;
import java.util.Optional;

/**
 * The evidence of a signed request, fetched from the coordinator and checked against the pinned
 * ring. It is also the bundle of {@code sign --combine later}.
 */
record VerifiedEvidence(SplitEvidence split, Findings findings) {
  /**
   * Checks, before anybody is asked to approve, that the ring's evidence can be verified.
   *
   * @throws AdminException under an interim coordinator, for whose log no record vouches
   */
  static void requireAvailable(SigningSession session) {
    if (session.ring().interimCoordinator().isPresent()) {
      throw new AdminException(
          Reason.CANNOT_SUCCEED,
          "nobody was asked: this needs evidence, which is not valid until a record lists the interim coordinator. An administrator's 'countersign status' shows that step");
    }
  }

  /**
   * Fetches and checks it.
   *
   * @param signed the coordinator's answer, with the signature
   * @throws AdminException if it does not show that this signature was made for this request
   */
  static VerifiedEvidence fetch(SigningSession session, Subject document, Reply signed)
      throws InterruptedException {
    SplitEvidence split = session.evidenceFetcher().fetch(session, signed.answer());
    Ring ring = session.evidenceFetcher().records(session).verify(split);
    Findings found =
        EvidenceFiles.checked(() -> split.report(ring, document, Optional.empty())).findings();
    if (!found.signature().octets().equals(signed.signature())
        || !found.requestId().hex().equals(signed.id())) {
      throw new AdminException(
          Reason.INTEGRITY, "the coordinator's evidence is for another signature or request");
    }
    return new VerifiedEvidence(split, found);
  }

  static VerifiedEvidence fetch(SigningSession session, ToBeSigned bytes, Reply signed)
      throws InterruptedException {
    Subject subject = new Subject(bytes.size(), algorithm -> bytes.digest(), bytes::content);
    return fetch(session, subject, signed);
  }

  /** Returns the bytes to store. */
  Octets file() {
    return Octets.of(split.whole().octets());
  }

  /** Returns the file without the records that a verifier's state replaces. */
  Octets from(Ring state) {
    EvidenceFile whole = split.whole();
    List<String> later = EvidenceFiles.checked(() -> TrustAnchor.shorten(whole.records(), state));
    return Octets.of(whole.withRecords(later).octets());
  }

  /** Fetches, checks and writes the evidence, if the target asks for it. */
  static void save(SigningSession session, ToBeSigned bytes, Reply signed, SignatureOutput target)
      throws InterruptedException {
    if (target.evidence().isPresent()) {
      target.evidence().get().writePrivately(fetch(session, bytes, signed).file());
    }
  }
}
