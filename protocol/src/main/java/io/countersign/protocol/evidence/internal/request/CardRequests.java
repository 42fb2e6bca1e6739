package io.countersign.protocol.evidence.internal.request;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.form.Feature;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The rules for requests that a person signs in the web console. From record version 4, the card of
 * a requester's linked person may sign in place of the requester's identity key. From version 5, an
 * administrator's card proposes changes under the person's own name.
 */
public final class CardRequests {
  private static final String ALGORITHM = "RS256";
  private static final Set<String> PURPOSES = Set.of(Purposes.DOCUMENT, "cms", "x509", "crl");
  private static final Set<String> FOR_CHANGES = Set.of(Purposes.ADMIN, Purposes.UNLOCK);

  private CardRequests() {}

  /** A person's right to sign a requester's requests with one card. */
  public record Right(AccessPolicy.Requester requester, String userKey) {}

  /** Returns true if the header claims a card's signature. It verifies nothing. */
  public static boolean isSignedByCard(Jws request) {
    return request.algorithm().equals(ALGORITHM);
  }

  /** Returns the card that may sign for a requester now. */
  public static Optional<Ring.Agent> cardOf(Ring ring, String requester) {
    return ring.party(requester)
        .filter(party ->
            Feature.CARD_REQUESTS.in(ring.formatVersion())
                && party.role() == Role.REQUESTER
                && !party.revoked())
        .flatMap(party -> ring.policy().requester(requester))
        .filter(rights -> rights.oidc() == null)
        .map(AccessPolicy.Requester::person)
        .filter(person -> isEligible(ring.policy(), person))
        .flatMap(ring::agent)
        .filter(card -> !ring.revokes(card))
        .or(() -> proposer(ring, requester));
  }

  /** Returns a person's card if it may propose changes, because it counts for the admin key. */
  public static Optional<Ring.Agent> proposer(Ring ring, String name) {
    return ring.policy()
        .person(name)
        .filter(person -> Feature.CARD_PROPOSALS.in(ring.formatVersion()))
        .filter(person -> ring.policy().delegations().role(name).isEmpty())
        .flatMap(person ->
            ring.record().agentsFor(RingRecord.SWA).stream()
                .filter(one -> one.name().equals(name) && !one.revoked())
                .findFirst())
        .flatMap(one -> ring.agent(name, one.device()))
        .filter(card -> !ring.revokes(card));
  }

  /** Returns true if a card lasts as long as its request. An expired one may ask for a renewal. */
  public static boolean lasts(Ring.Agent card, SigningRequest request) {
    return request.notAfter() <= card.notAfter() || RenewalRequests.admitsExpired(request);
  }

  /** Returns true if the card with this serial may sign for a requester now. */
  public static boolean isCurrent(Ring ring, String requester, String serial) {
    return cardOf(ring, requester).filter(card -> card.serial().equals(serial)).isPresent();
  }

  /** Returns the rights that a configuration gives in a record of version 4. */
  public static List<Right> rights(Configuration content) {
    return content.policy().requesters().stream()
        .filter(requester -> requester.oidc() == null)
        .filter(requester -> isEligible(content.policy(), requester.person()))
        .flatMap(requester ->
            content.record().agents().stream()
                .filter(card -> card.name().equals(requester.person()) && !card.revoked())
                .limit(1)
                .map(card -> new Right(requester, card.userKey())))
        .toList();
  }

  /**
   * A node can use a key that it holds, and one device's people can replace a card of their class.
   */
  private static boolean isEligible(AccessPolicy policy, String person) {
    return policy.delegations().servedBy(person).isPresent()
        && policy.delegations().nodesOf(person).isEmpty()
        && policy.person(person).filter(one -> one.agentClass().isEmpty()).isPresent();
  }

  /**
   * Verifies a request that {@link #isSignedByCard}.
   *
   * @throws EvidenceException {@code request:signature} or {@code request:rights}
   */
  public static void verify(SignedRequest signed, Ring ring) {
    SigningRequest request = signed.request();
    Ring.Agent card =
        cardOf(ring, request.requester())
            .orElseThrow(() ->
                new EvidenceException(
                    "request:signature",
                    "no card may sign for the requester %s: link a person with 'countersign member rights'"
                        .formatted(request.requester())));
    signed.jws().verify(ALGORITHM, card.serial(), card::verify, "request:signature");
    if (card.name().equals(request.requester())) {
      boolean certifiesMember =
          request.key().equals(RingRecord.SWA) && RequestKind.of(request) == RequestKind.X509;
      if (!FOR_CHANGES.contains(request.purpose()) && !certifiesMember) {
        throw new EvidenceException(
            "request:rights", "a card only proposes changes: ask as a requester");
      }
    } else if (!PURPOSES.contains(request.purpose()) || request.key().equals(RingRecord.SWA)) {
      throw new EvidenceException(
          "request:rights",
          "a card requests only signatures of files, X.509 certificates and CRLs: use the requester's own directory");
    }
    if (!lasts(card, request)) {
      throw new EvidenceException(
          "request:rights",
          "the card of %s expires before the request: run 'countersign ring renew --all'"
              .formatted(card.name()));
    }
  }
}
