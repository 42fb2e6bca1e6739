package io.countersign.admin.internal.sign;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.file.EvidenceFiles;
import io.countersign.admin.internal.file.VerificationException;
import io.countersign.admin.internal.file.VerificationException.Kind;
import io.countersign.client.internal.format.SignatureFormat;
import io.countersign.client.internal.format.WithEvidence;
import io.countersign.client.internal.formats.FormatVerifier;
import io.countersign.deploy.client.Document;
import io.countersign.deploy.review.internal.EvidenceLimits;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.TrustAnchor;
import io.countersign.protocol.offline.EvidenceCheck;
import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.protocol.offline.EvidenceReport;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.PublicKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A signature in a standard format, verified with its evidence.
 *
 * @param sentence what the format's verifier found
 */
record FormatEvidence(String sentence, EvidenceReport report) {
  /**
   * Checks the evidence for the RSA signature inside the file, and then the file under that key.
   *
   * @param pin the trusted ring
   */
  static FormatEvidence check(
      FormatVerifier verifier, Optional<Path> document, EvidenceFile evidence, TrustAnchor pin)
      throws IOException {
    WithEvidence format = supported(verifier.format());
    Ring ring = EvidenceFiles.checked(() -> pin.verify(evidence.records()));
    VerificationException failure =
        new VerificationException(Kind.BAD_SIGNATURE, "it holds no signature");
    for (WithEvidence.SignedBytes one : format.signedBytes(verifier.signature())) {
      EvidenceReport report;
      try {
        report = report(evidence, ring, one);
      } catch (VerificationException e) {
        // A signature by another key says least about this evidence.
        failure = failure.kind() == Kind.BAD_SIGNATURE || e.kind() != Kind.WRONG_KEY ? e : failure;
        continue;
      }
      String sentence = verifier.verify(document, key(ring, report), Map.of());
      if (!format.covers(one, document, verifier.signature())) {
        throw new AdminException(Reason.INTEGRITY, "the evidence is for another document");
      }
      return new FormatEvidence(sentence, report);
    }
    throw failure;
  }

  /**
   * @throws AdminException if evidence cannot be checked against a file of this format
   */
  static WithEvidence supported(SignatureFormat format) {
    if (format instanceof WithEvidence supported) {
      return supported;
    }
    throw new AdminException(
        Reason.LOCAL, "--evidence does not work with the format " + format.name());
  }

  private static EvidenceReport report(
      EvidenceFile evidence, Ring ring, WithEvidence.SignedBytes one) throws IOException {
    Document input =
        Document.read(
            new ByteArrayInputStream(one.input().toByteArray()),
            List.of("SHA-256", "SHA-384", "SHA-512"));
    return EvidenceFiles.checked(
        () ->
            EvidenceLimits.require(
                ring,
                EvidenceCheck.reportUnder(
                    evidence, ring, EvidenceFiles.subject(input), Optional.of(one.signature())),
                input.content()));
  }

  private static PublicKey key(Ring ring, EvidenceReport report) {
    return ring.key(report.findings().request().key()).orElseThrow().verificationKey();
  }
}
