package io.countersign.admin.internal.inbox;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.file.DocumentSource;
import io.countersign.admin.internal.file.InputFile;
import io.countersign.client.internal.formats.SigningInputs;
import io.countersign.deploy.client.Document;
import io.countersign.deploy.review.internal.CrlReview;
import io.countersign.deploy.review.internal.CsrComparison;
import io.countersign.deploy.review.internal.MandateReview;
import io.countersign.deploy.review.internal.PolicyReview;
import io.countersign.deploy.review.internal.Review;
import io.countersign.deploy.review.internal.SafeText;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.Mandate;
import io.countersign.protocol.evidence.internal.RequestKind;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The verification and review of one request's document: the enclosed one, or the approver's own
 * copy.
 */
public final class DocumentCheck {
  private final String document;
  private final boolean full;

  /** The format in which the request signs the own copy, once that is checked. */
  private Optional<String> format = Optional.empty();

  /** Present once the own copy is known to be the CSR of the requested certificate. */
  private Optional<CsrComparison> csr = Optional.empty();

  /**
   * @param document the own copy, a directory of copies for a batch, or empty for none
   * @param full whether the review shows long values whole
   */
  public DocumentCheck(String document, boolean full) {
    this.document = document;
    this.full = full;
  }

  /**
   * Returns the verified document, if the approver or the coordinator has it and it is not too
   * large.
   */
  public Optional<Octets> available(Approver person, Approver.VerifiedRequest asked)
      throws IOException, InterruptedException {
    if (isGiven()) {
      return ownCopy(person, asked);
    }
    return asked.shown().content() ? Optional.of(person.content(asked)) : Optional.empty();
  }

  /** Verifies the document, and returns it unless it is the person's own copy and too large. */
  Optional<Octets> required(Approver person, Approver.VerifiedRequest asked)
      throws IOException, InterruptedException {
    if (isGiven()) {
      return ownCopy(person, asked);
    }
    if (!asked.enclosesDocument()) {
      throw new AdminException(
          Reason.LOCAL,
          "only the document's digest was sent: name your own copy with --document FILE"
              + (SpokenDigest.suits(asked.signed().request())
                  ? ", or ask the requester for the digest and give it with --digest HEX"
                  : ""));
    }
    return Optional.of(person.content(asked));
  }

  /** Tells whether a file is named. A directory holds a batch's documents, and not its list. */
  boolean isGiven() {
    return !document.isEmpty() && !Files.isDirectory(Path.of(document));
  }

  /**
   * Checks that the request is for the person's own copy, as it is or in a signature format.
   *
   * @return the bytes to be signed, unless they are too large or were not sent
   */
  private Optional<Octets> ownCopy(Approver person, Approver.VerifiedRequest verified)
      throws IOException, InterruptedException {
    try (InputFile file = InputFile.of(new DocumentSource(document))) {
      return compare(person, verified, file.path());
    }
  }

  private Optional<Octets> compare(Approver person, Approver.VerifiedRequest verified, Path file)
      throws IOException, InterruptedException {
    SigningRequest asked = verified.signed().request();
    Document own =
        new DocumentSource(file.toString()).read(List.of(asked.algorithm().hashAlgorithm()));
    if (asked.matches(own.size(), own.digest(asked.algorithm()))) {
      return own.content();
    }
    if (RequestKind.of(asked) == RequestKind.BATCH) {
      throw new AdminException(
          Reason.LOCAL, "the request is a batch: give --document the directory of your copies");
    }
    Optional<Octets> content =
        verified.enclosesDocument() ? Optional.of(person.content(verified)) : Optional.empty();
    if (RequestKind.of(asked) == RequestKind.X509 && content.isPresent()) {
      csr = own.content().flatMap(copy -> CsrComparison.of(content.get(), copy));
      if (csr.isEmpty()) {
        throw new AdminException(
            Reason.INTEGRITY,
            document + " is not a CSR for the key of this certificate: nothing is signed");
      }
      return content;
    }
    format = SigningInputs.formatOf(asked, content, file);
    if (format.isEmpty()) {
      throw new AdminException(
          Reason.INTEGRITY, document + " is not the document of the request: nothing is signed");
    }
    return content;
  }

  /**
   * @param content the document, already checked against the request
   */
  public Review review(Approver person, Approver.VerifiedRequest asked, Optional<Octets> content)
      throws IOException, InterruptedException {
    Review review = ofDocument(person, asked, content);
    if (content.isEmpty()) {
      return review;
    }
    if (csr.isPresent()) {
      return csr.get().addTo(review);
    }
    PolicyReview policies = PolicyReview.of(person.ring(), review, content.get());
    PolicyTexts texts = sha256 -> person.inbox().attachment(sha256);
    return policies.addTo(review, texts.neededBy(policies));
  }

  private Review ofDocument(
      Approver person, Approver.VerifiedRequest asked, Optional<Octets> content)
      throws IOException, InterruptedException {
    SigningRequest request = asked.signed().request();
    boolean copies = !document.isEmpty() && !isGiven();
    if (copies && (content.isEmpty() || RequestKind.of(request) != RequestKind.BATCH)) {
      throw new AdminException(
          Reason.LOCAL, document + " is a directory, and the request is no batch: name a file");
    }
    if (content.isPresent() && Mandate.isMandate(request)) {
      Mandate mandate = mandate(asked, content.get());
      Set<Integer> confirmed = copies ? BatchCopies.confirm(mandate, Path.of(document)) : Set.of();
      return MandateReview.of(person.ring(), mandate, confirmed, full);
    }
    if (format.isPresent()) {
      String checked = "checked: it signs your copy in the format " + format.get();
      return content
          .map(bytes -> Review.of(person.ring(), request, bytes, full))
          .orElseGet(() -> Review.unseen("too large to show"))
          .noting(checked);
    }
    if (content.isPresent() && RequestKind.of(request) == RequestKind.CRL) {
      return CrlReview.of(person.ring(), request, content.get(), person.crlContext(asked), full);
    }
    return content
        .map(bytes -> Review.of(person.ring(), request, bytes, full))
        .orElseGet(
            () ->
                Review.unseen(
                    isGiven()
                        ? "too large to show; your copy has the request's digest"
                        : "not seen: check your own copy with --document FILE"));
  }

  private static Mandate mandate(Approver.VerifiedRequest asked, Octets content) {
    try {
      return Mandate.of(asked.signed(), content);
    } catch (EvidenceException e) {
      throw new AdminException(
          Reason.REFUSED,
          "the request cannot be approved: " + SafeText.line(String.valueOf(e.getMessage())));
    }
  }
}
