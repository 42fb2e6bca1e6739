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
 * A person who decides himself, with his card in his own hand (M6): he checks a request as an
 * agents' node does, and what he signs is the same evidence. Secrets: the card is its owner's.
 */
public final class OwnHand {
  private final Ring ring;
  private final Ring.Agent agent;
  private final ApproverCard card;
  private final InstantSource clock;

  /**
   * @throws IllegalArgumentException if the ring has no agent of the card's name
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
   * His yes, once everything that he can check himself holds.
   *
   * @param id of the request that he means
   * @param signedRequest what the requester signed, as somebody showed it
   * @param content the document, where the request's form is {@code content}
   * @throws EvidenceException with the name of the failed check, as an agents' node has them
   */
  public SignedApproval approve(Octets id, String signedRequest, @Nullable Octets content) {
    RequestCheck check = new RequestCheck(ring, agent.name());
    AskApproval ask = new AskApproval(id, agent.name(), agent.device(), signedRequest, content);
    check.requireAddressed(ask, clock.instant());
    Approval approval = check.approvalOf(check.verify(ask, clock.instant()));
    return SignedApproval.sign(approval, card.serial(), card::sign);
  }

  /**
   * His no, or that he takes his yes back.
   *
   * @param act {@link Dissent#REFUSE} or {@link Dissent#WITHDRAW}
   * @throws EvidenceException if it is another request, or the reason has another form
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
   * What the requester signed under that id.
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
