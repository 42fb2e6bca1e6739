package io.countersign.agent.internal.delegation;

import io.countersign.agent.ApproverCard;
import io.countersign.agent.OwnHand;
import io.countersign.agent.internal.CardSigners;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Seen;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.delegation.Acting;
import io.countersign.protocol.evidence.internal.delegation.DelegationCertificate;
import io.countersign.protocol.evidence.internal.delegation.Statement;
import io.countersign.protocol.evidence.internal.delegation.Via;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.quorum.Quorum;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The verified right of one person to act for another, or for a role, on one request.
 *
 * @param acting has that person as its only signer
 * @param certificate compact JWS; empty for a role
 */
public record Authority(Acting acting, String certificate) {

  /**
   * Chooses a person's authority: the role, or of the principal's certificates that cover the
   * request the one that needs the fewest people and ends last, so that all delegates agree.
   *
   * @param certificates those that are not known to be revoked, from an untrusted source
   * @throws EvidenceException with the reason why there is none
   */
  public static Authority choose(
      Ring ring,
      String person,
      String principal,
      List<String> certificates,
      SigningRequest request,
      Instant now) {
    List<Authority> found = new ArrayList<>();
    EvidenceException reason =
        new EvidenceException(
            "delegation:none",
            "%s has no delegation from %s: see 'countersign card delegations'"
                .formatted(person, principal));
    for (String text :
        ring.policy().delegations().role(principal).isPresent() ? List.of("") : certificates) {
      try {
        found.add(verified(ring, person, principal, text, request, now));
      } catch (EvidenceException e) {
        reason = e;
      }
    }
    if (found.isEmpty()) {
      throw reason;
    }
    found.sort(
        Comparator.comparingInt(Authority::need)
            .thenComparing(Authority::isPlain)
            .thenComparingLong(one -> -one.acting.until())
            .thenComparing(Authority::certificate));
    return found.get(0);
  }

  private static Authority verified(
      Ring ring,
      String person,
      String principal,
      String certificate,
      SigningRequest request,
      Instant now) {
    Acting acting =
        new Acting(
            principal,
            Optional.of(certificate)
                .filter(text -> !text.isEmpty())
                .map(text -> DelegationCertificate.verified(text, ring)),
            List.of(DelegationCertificate.Delegate.of(ring, person)));
    acting.requireAllowed(ring, request);
    acting.requireValidAt(ring, request, now);
    return new Authority(acting, certificate);
  }

  /** Returns true if the ring's rules let an approver approve a request at some device. */
  public static boolean isEntitled(Ring ring, String approver, SigningRequest request) {
    return ring.registrations(approver).stream()
        .anyMatch(at -> Quorum.of(ring, request, at.device()).isEntitled(at));
  }

  public boolean isPlain() {
    return acting.isPlain();
  }

  public int need() {
    return acting.certificate().map(DelegationCertificate::need).orElse(1);
  }

  /**
   * Returns a hand that checks requests for the principal. It signs only for a plain delegation.
   */
  public OwnHand hand(Ring ring, ApproverCard card, InstantSource clock) {
    return isPlain()
        ? OwnHand.onBehalf(ring, acting, new Via(certificate, List.of()), card, clock)
        : OwnHand.checking(ring, acting, clock);
  }

  /** Signs the statement that asks the node to act. */
  public String statement(
      Ring ring,
      ApproverCard card,
      String act,
      String comment,
      Seen seen,
      SignedRequest signed,
      Instant now) {
    String id = acting.certificate().map(DelegationCertificate::id).orElse("");
    Statement said =
        Statement.of(card.name(), act, acting.principal(), id, signed, now).withComment(comment);
    boolean states =
        act.equals(Statement.APPROVE) && Feature.SEEN_STATEMENTS.in(ring.formatVersion());
    return (states ? said.withSeen(seen) : said).sign(card.serial(), CardSigners.of(card, ring));
  }
}
