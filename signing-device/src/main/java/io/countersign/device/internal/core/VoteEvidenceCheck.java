package io.countersign.device.internal.core;

import io.countersign.device.internal.ledger.VoteEvidence;
import io.countersign.device.internal.refusal.RefusalException;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.change.Renewal;
import io.countersign.protocol.evidence.internal.delegation.Acting;
import io.countersign.protocol.evidence.internal.quorum.Quorum;
import io.countersign.protocol.evidence.internal.request.CardRequests;
import io.countersign.protocol.evidence.internal.request.RequesterRights;
import io.countersign.protocol.internal.policy.LimitRule;
import io.countersign.protocol.wire.Refusal.Code;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;

/**
 * Judges the {@link VoteEvidence} of a vote again before a share is used. A vote does not preserve
 * a right that a later configuration record took away (I3), and does not extend an approval (I2).
 */
final class VoteEvidenceCheck {
  private final Ring ring;
  private final String self;

  VoteEvidenceCheck(Ring ring, String self) {
    this.ring = ring;
    this.self = self;
  }

  /**
   * Requires that the current record would still allow the vote.
   *
   * @throws RefusalException {@code request:revoked}, {@code request:rights}, {@code
   *     approval:revoked}, {@code approval:agent}, {@code approval:card}, those of {@link
   *     Quorum#requireEntitled}, those of {@link Acting#requireAllowed}, {@code quorum:changed}
   */
  void requireAllowed(VoteEvidence evidence, SigningRequest asked) {
    evidence.job().ifPresentOrElse(this::requireJob, () -> requireRequester(evidence, asked));
    Quorum quorum =
        evidence
            .mandate()
            .map(parent -> Quorum.ofUse(ring, parent.request(), List.of(asked), self))
            .orElseGet(() -> Quorum.of(ring, asked, self));
    evidence.approvers().forEach(approver -> requireApprover(approver, quorum));
    eachActing(
        evidence,
        acting -> {
          acting.requireAllowed(ring, quorum.request());
          quorum.requireEntitled(acting);
        });
    requireLimits(evidence, asked, quorum);
    if (evidence.approvers().size() < quorum.need()) {
      throw outdated(
          "quorum:changed",
          "the vote rests on %d approvals, and %s now needs %d"
              .formatted(evidence.approvers().size(), self, quorum.need()));
    }
    if (quorum.chained() && !evidence.chain()) {
      throw outdated(
          "quorum:changed", "key " + asked.key() + " now needs approvals that form a chain");
    }
  }

  private void requireLimits(VoteEvidence evidence, SigningRequest asked, Quorum quorum) {
    try {
      ring.key(asked.key()).ifPresent(key -> LimitRule.requireFormat(ring, key, asked, null));
      quorum.comparison().require(evidence.seen());
    } catch (EvidenceException e) {
      throw outdated(e.check(), RefusalException.of(e).detail());
    }
  }

  private void requireRequester(VoteEvidence evidence, SigningRequest asked) {
    String name = asked.requester();
    if (ring.revokes(name)) {
      throw new RefusalException(
          Code.EXPIRED, "request:revoked", "the requester " + name + " is revoked");
    }
    if (ring.party(name).filter(p -> p.serial().equals(evidence.requesterSerial())).isEmpty()
        && !CardRequests.isCurrent(ring, name, evidence.requesterSerial())) {
      throw new RefusalException(
          Code.EXPIRED, "request:revoked", "the key of the requester " + name + " was replaced");
    }
    if (!RequesterRights.allow(ring.policy(), asked)) {
      throw new RefusalException(
          Code.EXPIRED,
          "request:rights",
          "the requester " + name + " may no longer use key " + asked.key());
    }
  }

  private void requireJob(SignedRequest signed) {
    try {
      signed.requireRequesterIn(ring);
    } catch (EvidenceException e) {
      throw new RefusalException(Code.EXPIRED, e.check(), String.valueOf(e.getMessage()));
    }
  }

  private void requireApprover(VoteEvidence.Approver approver, Quorum quorum) {
    String name = approver.name();
    Ring.Agent agent =
        ring.agent(name, approver.device())
            .orElseThrow(
                () -> outdated("approval:agent", name + " no longer serves " + approver.device()));
    if (ring.revokes(agent)) {
      throw outdated("approval:revoked", name + " or the node that hosts their card is revoked");
    }
    if (!agent.serial().equals(approver.serial())) {
      throw outdated("approval:card", "the card with which " + name + " approved was replaced");
    }
    try {
      quorum.requireEntitled(agent);
    } catch (EvidenceException e) {
      throw outdated(e.check(), RefusalException.of(e).detail());
    }
  }

  /**
   * Requires that no approval, delegation or card has expired.
   *
   * @throws RefusalException {@code approval:expired}, {@code delegation:expired}
   */
  void requireUnexpired(VoteEvidence evidence, SigningRequest asked, Instant now) {
    eachActing(evidence, acting -> acting.requireValidAt(ring, asked, now));
    long until = evidence.until();
    for (VoteEvidence.Approver approver : evidence.approvers()) {
      long cardEnd =
          ring.agent(approver.name(), approver.device())
              .map(agent -> Renewal.cardEnd(agent, asked))
              .orElse(0L);
      until = Math.min(until, cardEnd);
    }
    if (now.getEpochSecond() > until) {
      throw outdated(
          "approval:expired",
          "the approvals of this vote expired at " + Instant.ofEpochSecond(until));
    }
  }

  /** Runs a check on each delegation and role behind a vote. */
  static void eachActing(VoteEvidence evidence, Consumer<Acting> check) {
    try {
      evidence.acting().forEach(check);
    } catch (EvidenceException e) {
      throw outdated(e.check(), RefusalException.of(e).detail());
    }
  }

  /** Another attempt may succeed with other approvals, and the sender is not at fault. */
  private static RefusalException outdated(String check, String detail) {
    return new RefusalException(Code.ATTEMPT_USED, check, detail);
  }
}
