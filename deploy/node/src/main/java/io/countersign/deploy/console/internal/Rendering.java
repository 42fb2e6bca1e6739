package io.countersign.deploy.console.internal;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.countersign.coordinator.internal.ca.CrlContext;
import io.countersign.deploy.web.internal.WebRoute;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.quorum.Comparison;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.internal.record.TrustAnchor;
import io.countersign.protocol.internal.text.MarkedText;
import io.countersign.protocol.offline.EvidenceCheck;
import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.protocol.offline.EvidenceReport;
import io.countersign.protocol.offline.Subject;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.sheets.internal.Change;
import io.countersign.sheets.internal.Headline;
import io.countersign.sheets.internal.OwnRecord;
import io.countersign.sheets.internal.Review;
import io.countersign.sheets.internal.certificates.CsrComparison;
import io.countersign.sheets.internal.changes.History;
import io.countersign.sheets.internal.changes.PolicyReview;
import io.countersign.sheets.internal.documents.KeySignatureReview;
import io.countersign.sheets.internal.documents.Reviewer;
import io.countersign.sheets.internal.documents.WholeContent;
import io.countersign.sheets.internal.evidence.EvidenceLimits;
import io.countersign.sheets.internal.evidence.EvidenceScope;
import io.countersign.sheets.internal.evidence.EvidenceText;
import io.countersign.sheets.internal.evidence.EvidenceView;
import io.countersign.sheets.internal.evidence.ReleaseEvidence;
import io.countersign.sheets.internal.evidence.VerifiedRelease;
import io.countersign.web.internal.Reply;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Describes documents, records and evidence to a signed-in page, with the code that the terminal
 * uses. The caller is checked before a body is read.
 *
 * @param maxBytes the limit of a body
 */
record Rendering(VerifiedRecords records, int maxBytes) {
  private static final long RECORDS = 50;
  private static final long MOST_RECORDS = 200;

  /** A release's evidence may inflate to this many times {@link #maxBytes}. */
  private static final int MOST_INFLATION = 4;

  /**
   * @param attachments the hashes of texts that the page must fetch, and post with a second call
   * @param copyMatches true if the posted copy is a CSR for the certificate's key
   * @param shown true if the review, or all of a plain text, gives the whole meaning of the bytes
   * @param needed the least that an approval must state to have seen, for the key to count it
   * @param fingerprints the key's in OpenPGP, if the page asks for them
   * @param notable the slots of a batch whose enclosed bytes mean more than plain text or data
   */
  private record Sheet(
      String kind,
      String title,
      List<Change> changes,
      List<Review.Item> items,
      boolean cut,
      List<String> warnings,
      List<String> attachments,
      Headline headline,
      boolean copyMatches,
      boolean shown,
      String needed,
      List<String> fingerprints,
      List<Integer> notable) {}

  private record Listing(String ring, long current, List<History.Entry> records) {}

  private record Good(
      boolean good,
      String digest,
      long size,
      boolean documentChecked,
      List<String> lines,
      EvidenceView evidence,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable EvidenceSignature signature) {}

  private record GoodRelease(boolean good, VerifiedRelease release) {}

  private record Bad(boolean good, String check, String detail) {}

  Reply review(WebRoute.Call call, FormatKeys keys) throws IOException, InterruptedException {
    Ring current = records.ring(call);
    Posted posted = Posted.of(call.body().read());
    OwnRecord own = records.verify(posted.text("request"), current, call);
    Ring ring = own.ring();
    SignedRequest signed = own.signed();
    Optional<Octets> content = posted.optionalBytes("content");
    Review alone =
        content
            .map(bytes -> review(ring, signed, bytes, posted, posted.flag("full")))
            .orElseGet(() ->
                Review.unseen("not seen").warning(KeySignatureReview.unshown(signed.request())));
    Optional<CsrComparison> csr =
        posted
            .optionalBytes("copy")
            .flatMap(copy -> content.flatMap(bytes -> CsrComparison.of(bytes, copy)));
    Review document = csr.map(one -> one.addTo(alone)).orElse(alone);
    PolicyReview policies = PolicyReview.of(ring, document, content.orElse(Octets.EMPTY));
    Map<String, Octets> texts = new HashMap<>();
    for (String hash : policies.hashes()) {
      posted
          .part("attachments")
          .flatMap(all -> all.optionalBytes(hash))
          .ifPresent(text -> texts.put(hash, text));
    }
    Review shown = policies.addTo(document, texts);
    Optional<Ring.KeySet> key =
        ring.key(signed.request().key()).filter(any -> posted.flag("withKey"));
    return Reply.json(
        new Sheet(
            shown.kind(),
            shown.title(),
            shown.changes(),
            shown.items(),
            shown.cut(),
            shown.warnings(),
            policies.hashes(),
            Headline.of(signed.request(), shown),
            csr.isPresent(),
            content.isPresent() && isShown(ring, signed, content.get(), posted, shown),
            Comparison.of(ring, signed, content).needed().label(),
            key.isPresent() ? keys.fingerprints(ring, key.get(), call) : List.of(),
            content
                .filter(
                    any -> Mandate.isMandate(signed.request()) && posted.count("entry").isEmpty())
                .map(bytes -> notable(ring, Mandate.of(signed, bytes)))
                .orElse(List.of())));
  }

  /** Spares the page a call for each entry, each of which would carry the whole list. */
  private static List<Integer> notable(Ring ring, Mandate mandate) {
    List<Integer> slots = new ArrayList<>();
    for (int slot = 0; slot < mandate.entries().size(); slot++) {
      Review one = entry(ring, mandate, slot, /* full= */ false);
      if (!one.warnings().isEmpty() || !List.of("text", "binary", "unseen").contains(one.kind())) {
        slots.add(slot);
      }
    }
    return slots;
  }

  /** The page unfolds plain text by itself. It asks again for any other review that is cut. */
  private static boolean isShown(
      Ring ring, SignedRequest signed, Octets content, Posted posted, Review given) {
    Review whole =
        given.cut() && given.kind().equals("text")
            ? review(ring, signed, content, posted, /* full= */ true)
            : given;
    Optional<Long> slot = posted.count("entry");
    if (slot.isEmpty() || !Mandate.isMandate(signed.request())) {
      return WholeContent.isShown(ring, signed.request(), content, whole);
    }
    Mandate batch = Mandate.of(signed, content);
    int at = slot.get().intValue();
    return ((Batch) batch.terms())
        .entries()
        .get(at)
        .enclosed()
        .filter(bytes -> WholeContent.isShown(ring, batch.entries().get(at), bytes, whole))
        .isPresent();
  }

  private static Review review(
      Ring ring, SignedRequest signed, Octets content, Posted posted, boolean full) {
    signed.requireContent(content.toByteArray());
    Optional<Long> slot = posted.count("entry");
    if (slot.isPresent() && Mandate.isMandate(signed.request())) {
      return entry(ring, Mandate.of(signed, content), slot.get(), full);
    }
    CrlContext crl =
        new CrlContext(posted.optionalBytes("previous"), posted.base64List("certificates"));
    return Reviewer.reviewAnyKind(ring, signed, content, crl, full);
  }

  private static Review entry(Ring ring, Mandate mandate, long slot, boolean full) {
    if (!(mandate.terms() instanceof Batch batch) || slot >= batch.entries().size()) {
      throw Posted.malformed("entry", "a place in the batch, from 0");
    }
    return batch
        .entries()
        .get((int) slot)
        .enclosed()
        .map(bytes -> Reviewer.review(ring, mandate.entries().get((int) slot), bytes, full))
        .orElseGet(() -> Review.unseen("not seen: the batch gives only its name and digest"));
  }

  Reply history(WebRoute.Call call) throws IOException, InterruptedException {
    String ring = records.ring(call).name();
    List<History.Entry> all = records.entries(call);
    Posted posted = Posted.of(call.body().read());
    int end = (int) Math.min(all.size(), posted.count("before").orElse(Long.MAX_VALUE));
    long limit = Math.min(MOST_RECORDS, posted.count("limit").orElse(RECORDS));
    List<History.Entry> part = new ArrayList<>(all.subList((int) Math.max(0, end - limit), end));
    Collections.reverse(part);
    return Reply.json(new Listing(ring, all.size() - 1L, part));
  }

  /**
   * Checks the evidence of one signature, or of a whole release. With {@code entry}, it checks only
   * the signature that has this label in the release.
   */
  Reply evidence(WebRoute.Call call, FormatKeys keys) throws IOException, InterruptedException {
    Octets pin = records.ring(call).genesis();
    Posted posted = Posted.of(call.body().read());
    String text = MarkedText.withoutMark(posted.text("evidence")).strip() + "\n";
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    Optional<Posted> document = posted.part("document");
    Optional<Octets> signature = posted.optionalBytes("signature");
    try {
      EvidenceFile file;
      if (EvidenceFile.isOfRelease(bytes)) {
        ReleaseEvidence release = ReleaseEvidence.parse(bytes, MOST_INFLATION * maxBytes);
        if (!posted.object().has("entry")) {
          return Reply.json(
              new GoodRelease(true, VerifiedRelease.verified(release, TrustAnchor.of(pin))));
        }
        file = release.get(posted.text("entry")).whole();
      } else {
        file = EvidenceFile.parse(bytes);
      }
      EvidenceReport report = EvidenceCheck.report(file, pin);
      SigningRequest asked = report.findings().request();
      if (document.isPresent() || signature.isPresent()) {
        Subject subject = document.map(Rendering::subject).orElseGet(() -> subject(asked));
        Ring then = TrustAnchor.of(pin).verify(file.records());
        report = EvidenceCheck.reportUnder(file, then, subject, signature);
        EvidenceLimits.require(then, report, document.flatMap(one -> one.optionalBytes("content")));
      }
      document.ifPresent(one -> EvidenceScope.requireOwnBytes(asked, subject(one)));
      Optional<String> doubt =
          EvidenceScope.doubt(asked, document.flatMap(one -> one.optionalBytes("content")));
      if (doubt.isPresent()) {
        return Reply.json(new Bad(false, "evidence:subject", doubt.get()));
      }
      Optional<EvidenceSignature> released =
          posted.flag("withSignature")
              ? EvidenceSignature.of(
                  TrustAnchor.of(pin).verify(file.records()), report.findings(), keys, call)
              : Optional.empty();
      return Reply.json(
          new Good(
              true,
              asked.digest(),
              asked.size(),
              document.isPresent(),
              EvidenceText.lines(report),
              EvidenceView.of(report),
              released.orElse(null)));
    } catch (EvidenceException e) {
      return Reply.json(new Bad(false, e.check(), String.valueOf(e.getMessage())));
    } catch (CheckFailed e) {
      return Reply.json(new Bad(false, e.check(), String.valueOf(e.getMessage())));
    }
  }

  /** Stands for the request's own document, of which only one digest is known. */
  private static Subject subject(SigningRequest asked) {
    return new Subject(
        asked.size(),
        other ->
            other.digestLength() == asked.dochash().length()
                ? asked.dochash()
                : Octets.of(new byte[other.digestLength()]));
  }

  static Subject subject(Posted document) {
    long size = document.count("size").orElseThrow(() -> Posted.malformed("size", "given"));
    Posted digests = new Posted(document.object().path("digests"));
    return new Subject(
        size, algorithm -> digest(digests, algorithm), () -> document.optionalBytes("content"));
  }

  private static Octets digest(Posted digests, SignatureAlgorithm algorithm) {
    String hex = digests.text(algorithm.hashAlgorithm());
    if (!hex.matches("[0-9a-f]{" + 2 * algorithm.digestLength() + "}")) {
      throw Posted.malformed(algorithm.hashAlgorithm(), "a digest in hex");
    }
    return Octets.ofHex(hex);
  }
}
