package io.countersign.coordinator.internal.event;

import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.oidc.JobRequests;
import io.countersign.protocol.evidence.internal.request.CardRequests;
import java.util.Optional;

/**
 * Decides whether a stored request is still authorized. It was signed with its requester's identity
 * key or with a person's card, which a later change of the ring's configuration may have revoked or
 * replaced.
 */
final class RequesterKeys {
  private RequesterKeys() {}

  /** Returns why the key that signed a request no longer counts for its requester. */
  static Optional<String> whyInvalid(SignedRequest request, Ring ring) {
    SigningRequest asked = request.request();
    if (ring.revokes(asked.requester())) {
      return Optional.of("the requester " + asked.requester() + " is revoked");
    }
    if (hasFormerCard(request.jws(), asked, ring)) {
      return Optional.of(
          "the card that signed it may no longer request as "
              + asked.requester()
              + ": submit a new request");
    }
    if (hasFormerKey(request.jws(), asked, ring)) {
      return Optional.of(
          "the identity key of the requester "
              + asked.requester()
              + " was replaced: submit a new request");
    }
    return Optional.empty();
  }

  /**
   * Verifies a request from the journal again, under the identity key that its requester had then.
   * If that key was replaced, {@link #whyInvalid} ends the request.
   */
  static SignedRequest reread(String text, Ring ring) {
    if (Feature.POLICY.in(ring.formatVersion())) {
      Jws jws = JobRequests.parse(text);
      SigningRequest request = SignedRequest.again(text);
      if (JobRequests.isSignedByJob(jws) || hasFormerCard(jws, request, ring)) {
        // The ring keeps no former issuer keys or cards. An open request is judged by whyInvalid.
        return new SignedRequest(jws, request, jws.payloadSha256());
      }
      for (Ring.Party former : ring.history(request.requester())) {
        if (hasFormerKey(jws, request, ring) && former.serial().equals(jws.keyId())) {
          jws.verify(jws.algorithm(), former.serial(), former::verify, "request:signature");
          return new SignedRequest(jws, request, jws.payloadSha256());
        }
      }
    }
    return SignedRequest.verified(text, ring);
  }

  /** Returns true if a card signed the request, and may no longer ask in that name. */
  private static boolean hasFormerCard(Jws jws, SigningRequest request, Ring ring) {
    return CardRequests.isSignedByCard(jws)
        && CardRequests.cardOf(ring, request.requester())
            .filter(card -> card.serial().equals(jws.keyId()) && CardRequests.lasts(card, request))
            .isEmpty();
  }

  /** Returns true if an identity key signed the request, and the requester now has another. */
  private static boolean hasFormerKey(Jws jws, SigningRequest request, Ring ring) {
    return ring.party(request.requester())
        .filter(party -> !party.serial().equals(jws.keyId()) && !JobRequests.isSignedByJob(jws))
        .filter(party -> !CardRequests.isSignedByCard(jws))
        .isPresent();
  }
}
