package io.countersign.sheets.internal.documents;

import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.oidc.JobRequests;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.internal.policy.BatchRule;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.Headline;
import io.countersign.sheets.internal.Review;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Warns approvers when a CI job asks for a signature over an OpenPGP key, such as a certification
 * or a subkey binding. They expect only files from a job, and such a signature can let another key
 * sign without their approval.
 */
public final class JobKeySignature {
  private static final String HEADLINE_PREFIX = "a CI job asks for a signature over a key; ";
  private static final String WARNING =
      "a CI job asks for a signature over an OpenPGP key, which signing files does not need: refuse it, unless your team planned this change of the key";

  private JobKeySignature() {}

  /**
   * Puts the warning at the start of a review's headline and warnings. Returns the review of any
   * other request unchanged.
   *
   * @param content already checked against the request
   */
  public static Review addTo(Review review, SignedRequest signed, Optional<Octets> content) {
    if (!JobRequests.isSignedByJob(signed.jws()) || !hasKeySignature(signed, content)) {
      return review;
    }
    Headline headline = Headline.of(signed.request(), review);
    return new Review(
        review.kind(),
        review.title(),
        review.changes(),
        review.body(),
        review.items(),
        review.cut(),
        Stream.concat(Stream.of(WARNING), review.warnings().stream()).toList(),
        Optional.of(new Headline(headline.kind(), HEADLINE_PREFIX + headline.sentence())));
  }

  /** Returns true if the request, or an entry of its batch, is a signature over an OpenPGP key. */
  private static boolean hasKeySignature(SignedRequest signed, Optional<Octets> content) {
    if (!Mandate.isMandate(signed.request()) || content.isEmpty()) {
      return BatchRule.isKeySignature(signed.request(), content);
    }
    Mandate batch = Mandate.of(signed, content.get());
    return IntStream.range(0, batch.entries().size())
        .anyMatch(slot -> BatchRule.isKeySignature(batch, slot));
  }
}
