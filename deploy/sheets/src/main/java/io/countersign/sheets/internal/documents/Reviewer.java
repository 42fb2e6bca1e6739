package io.countersign.sheets.internal.documents;

import io.countersign.client.internal.formats.ApkSigning;
import io.countersign.client.internal.formats.ForeignTrailer;
import io.countersign.client.internal.formats.SigningInputs;
import io.countersign.client.internal.openpgp.KeyCertification;
import io.countersign.coordinator.internal.ca.CrlContext;
import io.countersign.protocol.evidence.ContentKind;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.FirstCertification;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.internal.policy.ReleasePart;
import io.countersign.protocol.internal.ssh.SshCertificate;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.Headline;
import io.countersign.sheets.internal.Page;
import io.countersign.sheets.internal.Review;
import io.countersign.sheets.internal.certificates.Asn1Review;
import io.countersign.sheets.internal.certificates.CrlReview;
import io.countersign.sheets.internal.certificates.SshReview;
import io.countersign.sheets.internal.changes.AdminReview;
import java.util.Map;
import java.util.Optional;

/**
 * Produces the {@link Review} that an approver reads before deciding on a request. It finds out
 * which kind of content the request has, and calls the class that describes that kind.
 */
public final class Reviewer {
  private Reviewer() {}

  /**
   * Reviews the content of a single request.
   *
   * @param content the request's document, already checked against its digest
   * @param full true to cut nothing
   */
  public static Review review(Ring ring, SigningRequest request, Octets content, boolean full) {
    byte[] bytes = content.toByteArray();
    Page page = new Page(full);
    return switch (RequestKind.of(request).content()) {
      case UNLOCK -> UnlockReview.of(ring, request, content, page);
      case UNWRAP -> UnwrapReview.of(ring, request, content, page);
      case ADMIN -> AdminReview.of(ring, request, bytes, page);
      case DOCUMENT, TYPED, LICENCE, MANDATE, NONE ->
          KeySignatureReview.of(ring, request, content, page)
              .orElseGet(() ->
                  reviewBytes(
                      ring,
                      request,
                      FirstCertification.behind(ring, request, content)
                          .map(Octets::toByteArray)
                          .orElse(bytes),
                      page));
    };
  }

  /** Like {@link #review}, and also lists a batch or grant, and compares a CRL with the last. */
  public static Review reviewAnyKind(
      Ring ring, SignedRequest signed, Octets content, CrlContext crl, boolean full) {
    SigningRequest request = signed.request();
    if (RequestKind.of(request) == RequestKind.CRL) {
      return reviewCrl(ring, request, content, crl, full);
    }
    if (ReleasePart.isAgenda(request)) {
      return JobKeySignature.addTo(
          AgendaReview.of(ring, Mandate.of(signed, content), Optional.empty()),
          signed,
          Optional.of(content));
    }
    Review review =
        Mandate.isMandate(request)
            ? MandateReview.of(ring, Mandate.of(signed, content), Map.of(), full)
            : review(ring, request, content, full);
    return JobKeySignature.addTo(review, signed, Optional.of(content));
  }

  /**
   * Reviews a CRL by comparing it with the previous one, or as any content if it does not parse.
   *
   * @param context as the coordinator sent it, unverified
   */
  public static Review reviewCrl(
      Ring ring, SigningRequest request, Octets content, CrlContext context, boolean full) {
    return CrlReview.of(ring, request, content, context, full)
        .orElseGet(() -> review(ring, request, content, full));
  }

  /**
   * Returns the headline that a review gives. Content that is malformed, or not the request's, is
   * ignored.
   */
  public static Headline headline(
      Ring ring, SignedRequest signed, Optional<Octets> content, CrlContext crl) {
    SigningRequest request = signed.request();
    if (content.isEmpty()) {
      return Headline.of(request);
    }
    try {
      signed.requireContent(content.get().toByteArray());
      return Headline.of(request, reviewAnyKind(ring, signed, content.get(), crl, false));
    } catch (EvidenceException unreadable) {
      return Headline.of(request);
    }
  }

  /** Reviews content as the type that it parses as, whatever the request calls it. */
  private static Review reviewBytes(Ring ring, SigningRequest request, byte[] bytes, Page page) {
    if (ring.key(request.key())
        .filter(key -> KeyCertification.isOfAnotherKey(bytes, key.verificationKey()))
        .isPresent()) {
      page.warn("it certifies a key other than the one that signs");
    }
    WholeContent.falseFingerprint(ring, request, bytes).ifPresent(page::warn);
    if (WholeContent.mayBeHash(request, bytes)) {
      page.warn(
          "these bytes may be a hash, which OpenPGP and minisign sign in place of a file: check your own copy with --document FILE");
    }
    Optional<String> apk = ApkSigning.describe(Octets.of(bytes));
    apk.ifPresent(page::note);
    ContentKind kind = ContentKind.of(bytes);
    if (kind != ContentKind.DOCUMENT && ForeignTrailer.ends(Octets.of(bytes))) {
      page.warn(ForeignTrailer.REASON);
    }
    return switch (kind) {
      case X509, CRL, CSR, OCSP, CMS, TIMESTAMP -> Asn1Review.of(kind, bytes, page);
      case SSH -> SshReview.of(SshCertificate.parse(bytes), page);
      case JWS, ADMIN -> TextReview.jws(bytes, page);
      case LICENCE -> LicenceReview.of(ring, bytes, page);
      case UNREADABLE -> {
        page.warn("it resembles a certificate, token or the like, but cannot be read as one");
        yield TextReview.of(bytes, page);
      }
      case DOCUMENT ->
          SigningInputs.describe(bytes)
              .map(lines -> FormatReview.of(lines, bytes, page))
              .orElseGet(() ->
                  apk.isPresent()
                      ? TextReview.of(bytes, page).compared()
                      : TextReview.of(bytes, page));
    };
  }
}
