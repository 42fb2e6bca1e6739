package io.countersign.deploy.cli.internal.inbox;

import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.file.DocumentSource;
import io.countersign.deploy.client.Document;
import io.countersign.deploy.review.internal.Review;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** Options that say where a request's document comes from, and how much of it is shown. */
final class DocumentOptions {
  @Option(
      names = "--document",
      paramLabel = "FILE",
      description =
          "Hash your own copy of the document instead of the coordinator's. Required to approve if"
              + " the document was too large to enclose, or only its digest was sent.")
  private String document = "";

  @Option(names = "--full", description = "Show long text, values and lists without cutting them.")
  private boolean full;

  boolean isGiven() {
    return !document.isEmpty();
  }

  /** Checks the person's own copy against the request, and returns it unless it is too large. */
  Optional<Octets> ownCopy(SigningRequest asked) throws IOException {
    Document own = new DocumentSource(document).read(List.of(asked.algorithm().hashAlgorithm()));
    if (!asked.matches(own.size(), own.digest(asked.algorithm()))) {
      throw new CommandFailure(
          ExitCode.INTEGRITY, document + " is not the document of the request: nothing is signed");
    }
    return own.content();
  }

  /**
   * @param content the document, already checked against the request
   */
  Review review(Approver person, Approver.VerifiedRequest asked, Optional<Octets> content) {
    return content
        .map(bytes -> Review.of(person.ring(), asked.signed().request(), bytes, full))
        .orElseGet(
            () ->
                Review.unseen(
                    isGiven()
                        ? "too large to show; your copy has the digest above"
                        : "not seen: check your own copy with --document FILE"));
  }
}
