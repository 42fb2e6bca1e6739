package io.countersign.agent;

import io.countersign.protocol.evidence.Approval;
import io.countersign.protocol.evidence.Dissent;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedDissent;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.AgentProtocol.AskApproval;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;

/**
 * A manual approver: a person who holds their own card. Makes the same checks as an agents' node
 * and produces the same evidence. The caller closes the card.
 */
public final class OwnHand {
  private final Ring ring;
  private final Ring.Agent agent;
  private final ApproverCard card;
  private final InstantSource clock;

  /**
   * Creates an approver who signs with a file card.
   *
   * @throws IllegalArgumentException if the ring lists no agent with the card's name
   */
  public OwnHand(Ring ring, Card card, InstantSource clock) {
    this(ring, (ApproverCard) card, clock);
  }

  /**
   * Creates an approver who signs with any kind of card.
   *
   * @throws IllegalArgumentException if the ring lists no agent with the card's name
   */
  public OwnHand(Ring ring, ApproverCard card, InstantSource clock) {
    this.ring = ring;
    this.card = card;
    this.clock = clock;
    this.agent =
        ring.agent(card.name())
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        card.name() + " is no agent of ring " + ring.name()));
  }

  /**
   * Verifies a request and signs an approval of it.
   *
   * @param id the id of the request that the person means to approve
   * @param signedRequest the requester's JWS, from an untrusted source
   * @param content the document, if the request's form is {@code content}
   * @throws EvidenceException with the same check codes as an agents' node
   */
  public SignedApproval approve(Octets id, String signedRequest, @Nullable Octets content) {
    RequestCheck check = new RequestCheck(ring, agent.name());
    AskApproval ask = new AskApproval(id, agent.name(), agent.device(), signedRequest, content);
    check.requireAddressed(ask, clock.instant());
    Approval approval = check.approvalOf(check.verify(ask, clock.instant()));
    return SignedApproval.sign(approval, card.serial(), card::sign);
  }

  /**
   * Signs a refusal, or the withdrawal of an earlier approval.
   *
   * @param act {@link Dissent#REFUSE} or {@link Dissent#WITHDRAW}
   * @throws EvidenceException if the request has another id or the reason is malformed
   */
  public SignedDissent dissent(Octets id, String signedRequest, String act, String reason) {
    SignedRequest signed = read(id, signedRequest);
    Dissent dissent =
        new Dissent(
            Dissent.VERSION,
            id.hex(),
            agent.device(),
            signed.request().digest(),
            agent.name(),
            act,
            reason,
            clock.instant().getEpochSecond());
    return SignedDissent.sign(dissent, card.serial(), card::sign);
  }

  /**
   * Verifies the requester's signature and that the request has the given id.
   *
   * @throws EvidenceException {@code jws}, {@code request}, {@code request:requester}, {@code
   *     request:signature}, {@code request:id}
   */
  public SignedRequest read(Octets id, String signedRequest) {
    SignedRequest signed = SignedRequest.verified(signedRequest, ring);
    if (!signed.id().equals(id)) {
      throw new EvidenceException(
          "request:id", "asked for " + id.hex() + ", was shown " + signed.id().hex());
    }
    return signed;
  }
}
