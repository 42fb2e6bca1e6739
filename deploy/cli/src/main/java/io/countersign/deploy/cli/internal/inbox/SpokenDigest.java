package io.countersign.deploy.cli.internal.inbox;

import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.review.internal.Review;
import io.countersign.protocol.evidence.SigningRequest;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The option of {@code approve} for a request whose requester has no document either. */
final class SpokenDigest {
  @Option(
      names = "--digest",
      paramLabel = "HEX",
      description =
          "For a request made from a digest alone, as by a PKCS#11 tool: the digest that the"
              + " requester gave you in person or by phone. You approve without seeing a document.")
  private Optional<String> digest = Optional.empty();

  boolean isGiven() {
    return digest.isPresent();
  }

  /** Returns true if the requester stated neither content nor size. */
  static boolean suits(SigningRequest asked) {
    return asked.size() == SigningRequest.SIZE_UNKNOWN;
  }

  /**
   * Checks the digest against the request, and returns what the sheet says in place of a document.
   */
  Review confirm(SigningRequest asked, boolean hasOwnCopy) {
    if (hasOwnCopy) {
      throw new CommandFailure(ExitCode.LOCAL, "give either --document or --digest");
    }
    if (!suits(asked)) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "this request has a document: leave out --digest, and name your own copy with --document"
              + " FILE if it is not enclosed");
    }
    if (!digest.orElseThrow().replaceAll("[\\s\\h:]", "").equalsIgnoreCase(asked.digest())) {
      throw new CommandFailure(
          ExitCode.INTEGRITY,
          "--digest is not the whole digest of the request: nothing is signed; ask the requester"
              + " for it again");
    }
    return Review.unseen(
        "not seen: only the digest matches, so you rely on whoever gave it to you");
  }
}
