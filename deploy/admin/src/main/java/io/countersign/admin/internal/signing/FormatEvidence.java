package io.countersign.admin.internal.signing;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.file.EvidenceFiles;
import io.countersign.admin.internal.file.VerificationException;
import io.countersign.admin.internal.file.VerificationException.Kind;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.format.RebuiltInput;
import io.countersign.client.internal.format.WithEvidence;
import io.countersign.client.internal.formats.FormatVerifier;
import io.countersign.client.internal.formats.SubjectCheck;
import io.countersign.deploy.client.Document;
import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.offline.EvidenceReport;
import io.countersign.protocol.offline.Subject;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.evidence.EvidenceLimits;
import io.countersign.sheets.internal.evidence.EvidenceScope;
import io.countersign.sheets.internal.evidence.SplitEvidence;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A signature in a standard format, verified with its evidence.
 *
 * @param sentence what the format's verifier found
 * @param subject what the verified file says of the request's subject, if that is in this format
 */
record FormatEvidence(String sentence, EvidenceReport report, Optional<SubjectCheck> subject) {
  /**
   * Checks the evidence for the signature inside the file, and then the file under that key.
   *
   * @param ring the verified configuration at the time of signing
   * @param parameters the format's own options
   */
  static FormatEvidence check(
      FormatVerifier verifier,
      Optional<Path> document,
      SplitEvidence evidence,
      Ring ring,
      Map<String, String> parameters)
      throws IOException {

    if (verifier.format() instanceof WithEvidence format
        && !(format instanceof RebuiltInput both
            && !both.signed(document, verifier.signature()).isEmpty())) {
      return ofEnclosed(format, verifier, document, evidence, ring);
    }
    if (!(verifier.format() instanceof RebuiltInput format)) {
      throw new AdminException(
          Reason.LOCAL, "a time stamp has no evidence: verify it with --public-key");
    }
    String key =
        EvidenceFiles.checked(() -> SignedRequest.verified(evidence.file().signedRequest(), ring))
            .request()
            .key();
    String sentence =
        verifier.verify(
            document,
            ring.key(key)
                .orElseThrow(
                    () -> new VerificationException(Kind.ALTERED, "the ring has no key " + key))
                .verificationKey(),
            parameters);
    EvidenceReport report = report(evidence, ring, format.signed(document, verifier.signature()));
    return new FormatEvidence(
        sentence, report, subject(verifier, document, ring, report, Optional.empty()));
  }

  /** Applies {@link EvidenceScope} where no subject was compared, and returns its caveat. */
  Optional<String> requireInScope(FormatVerifier verifier, Optional<Path> document, Demands demands)
      throws IOException {
    if (subject.isPresent()) {
      return Optional.empty();
    }
    SigningRequest request = report.findings().request();
    if (document.isPresent() && request.matches(Files.size(document.get()), request.dochash())) {
      Document read = EvidenceFiles.document(document.get().toString());
      // Anybody can wrap a raw signature in a sigstore bundle, or in CMS without attributes.
      if (read.digest(request.algorithm()).equals(request.dochash())) {
        EvidenceScope.requireOwnBytes(request, EvidenceFiles.subject(read));
        return EvidenceScope.doubt(request, read.content(), document.get());
      }
    }
    EvidenceScope.requireFormat(request, verifier);
    // Without a subject, a copy also matches if it is itself the signed bytes.
    return request.subject() == null && demands.needComparison()
        ? Optional.of(
            "the request names no file, so its approvers may have compared another one than yours: have it signed again with 'countersign sign --as'")
        : Optional.empty();
  }

  private static Optional<SubjectCheck> subject(
      FormatVerifier verifier,
      Optional<Path> document,
      Ring ring,
      EvidenceReport report,
      Optional<Octets> signedBytes)
      throws IOException {
    SigningRequest request = report.findings().request();
    FileSubject stated = request.subject();
    if (stated == null
        || !stated.format().equals(verifier.format().name())
        || (document.isEmpty() && !verifier.format().embeds())) {
      return Optional.empty();
    }
    return Optional.of(
        SubjectCheck.of(
            request, key(ring, report), signedBytes, document.orElse(verifier.signature())));
  }

  /** Finds the signature that the evidence is for, among those of a file. */
  private static EvidenceReport report(
      SplitEvidence evidence, Ring ring, List<RebuiltInput.Signed> candidates) {
    SigningRequest request = EvidenceFiles.checked(evidence::request);
    for (RebuiltInput.Signed one : candidates) {
      ToBeSigned input = one.input();
      if (request.algorithm() == input.algorithm()
          && request.matches(input.size(), input.digest())) {
        Subject subject = new Subject(input.size(), algorithm -> input.digest(), input::content);
        EvidenceReport report =
            EvidenceFiles.checked(() -> evidence.report(ring, subject, Optional.empty()));
        if (number(report.findings().signature().octets()).equals(number(one.value()))) {
          return report;
        }
      }
    }
    throw new VerificationException(
        Kind.ALTERED,
        "the evidence is for another document or signature: '" + request.name() + "'");
  }

  private static BigInteger number(Octets signature) {
    return new BigInteger(1, signature.toByteArray());
  }

  private static FormatEvidence ofEnclosed(
      WithEvidence format,
      FormatVerifier verifier,
      Optional<Path> document,
      SplitEvidence evidence,
      Ring ring)
      throws IOException {
    VerificationException failure =
        new VerificationException(Kind.BAD_SIGNATURE, "not signed: it holds no signature");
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
      return new FormatEvidence(
          sentence, report, subject(verifier, document, ring, report, Optional.of(one.input())));
    }
    throw failure;
  }

  private static EvidenceReport report(
      SplitEvidence evidence, Ring ring, WithEvidence.SignedBytes one) throws IOException {
    Document input =
        Document.read(
            new ByteArrayInputStream(one.input().toByteArray()),
            List.of("SHA-256", "SHA-384", "SHA-512"));
    return EvidenceFiles.checked(() ->
        EvidenceLimits.require(
            ring,
            evidence.report(ring, EvidenceFiles.subject(input), Optional.of(one.signature())),
            input.content()));
  }

  private static PublicKey key(Ring ring, EvidenceReport report) {
    return ring.key(report.findings().request().key()).orElseThrow().verificationKey();
  }
}
