package io.countersign.deploy.cli.internal.inbox;

import io.countersign.admin.internal.file.DocumentSource;
import io.countersign.admin.internal.file.InputFile;
import io.countersign.admin.internal.inbox.PolicyTexts;
import io.countersign.client.internal.formats.SigningInputs;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.client.Document;
import io.countersign.deploy.review.internal.CrlReview;
import io.countersign.deploy.review.internal.MandateReview;
import io.countersign.deploy.review.internal.PolicyReview;
import io.countersign.deploy.review.internal.Review;
import io.countersign.deploy.review.internal.SafeText;
import io.countersign.protocol.evidence.ContentKind;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.Batch;
import io.countersign.protocol.evidence.internal.Mandate;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Option;

/** Options that say where a request's document comes from, and how much of it is shown. */
final class DocumentOptions {
  @Option(
      names = "--document",
      paramLabel = "FILE",
      description =
          "Hash your own copy of the document instead of the coordinator's. Required to approve if"
              + " the document was too large to enclose, or only its digest was sent. For a batch,"
              + " name a directory that holds your copies.")
  private String document = "";

  @Option(names = "--full", description = "Show long text, values and lists without cutting them.")
  private boolean full;

  /** The format in which the request signs the own copy, once that is checked. */
  private Optional<String> format = Optional.empty();

  /** Tells whether a file is named. A directory holds a batch's documents, and not its list. */
  boolean isGiven() {
    return !document.isEmpty() && !Files.isDirectory(Path.of(document));
  }

  /**
   * Checks that the request is for the person's own copy, as it is or in a signature format.
   *
   * @return the bytes to be signed, unless they are too large or were not sent
   */
  Optional<Octets> ownCopy(Approver person, Approver.VerifiedRequest verified)
      throws IOException, InterruptedException {
    SigningRequest asked = verified.signed().request();
    try (InputFile file = InputFile.of(new DocumentSource(document))) {
      Document own =
          new DocumentSource(file.path().toString())
              .read(List.of(asked.algorithm().hashAlgorithm()));
      if (asked.matches(own.size(), own.digest(asked.algorithm()))) {
        return own.content();
      }
      if (asked.purpose().equals(Batch.PURPOSE)) {
        throw new CommandFailure(
            ExitCode.LOCAL, "the request is a batch: give --document the directory of your copies");
      }
      Optional<Octets> content =
          verified.enclosesDocument() ? Optional.of(person.content(verified)) : Optional.empty();
      format = SigningInputs.formatOf(asked, content, file.path());
      if (format.isEmpty()) {
        throw new CommandFailure(
            ExitCode.INTEGRITY,
            document + " is not the document of the request: nothing is signed");
      }
      return content;
    }
  }

  /**
   * @param content the document, already checked against the request
   */
  Review review(Approver person, Approver.VerifiedRequest asked, Optional<Octets> content)
      throws IOException, InterruptedException {
    Review review = ofDocument(person, asked, content);
    if (content.isEmpty()) {
      return review;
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
    if (copies && (content.isEmpty() || !request.purpose().equals(Batch.PURPOSE))) {
      throw new CommandFailure(
          ExitCode.LOCAL, document + " is a directory, and the request is no batch: name a file");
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
    if (content.isPresent() && request.purpose().equals(ContentKind.CRL.purpose())) {
      return CrlReview.of(person.ring(), request, content.get(), person.newestCrl(asked), full);
    }
    return content
        .map(bytes -> Review.of(person.ring(), request, bytes, full))
        .orElseGet(
            () ->
                Review.unseen(
                    isGiven()
                        ? "too large to show; your copy has the digest above"
                        : "not seen: check your own copy with --document FILE"));
  }

  private static Mandate mandate(Approver.VerifiedRequest asked, Octets content) {
    try {
      return Mandate.of(asked.signed(), content);
    } catch (EvidenceException e) {
      throw new CommandFailure(
          ExitCode.REFUSED,
          "the request cannot be approved: " + SafeText.line(String.valueOf(e.getMessage())));
    }
  }
}
