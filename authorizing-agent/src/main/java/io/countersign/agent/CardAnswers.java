package io.countersign.agent;

import io.countersign.agent.internal.CardAgreement;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.internal.rehearsal.Answer;
import io.countersign.protocol.internal.rehearsal.CardProof;
import io.countersign.protocol.internal.rehearsal.Question;
import io.countersign.protocol.internal.unlock.OffersAtCard;
import io.countersign.protocol.internal.unlock.UnlockAnswer;
import io.countersign.protocol.internal.unlock.UnlockDocument;
import io.countersign.protocol.internal.unlock.UnlockOffer;
import io.countersign.protocol.wire.AgentProtocol;
import java.time.Instant;

/** The rules by which a card, a person's or a machine's, answers a device's unlock offer. */
final class CardAnswers {
  /** The check that fails for a card without a part in the device's lock. */
  static final String NO_PART = "unlock:card";

  private static final String CHECK = "unlock:request";

  private CardAnswers() {}

  /**
   * Verifies an offer and answers it, for a request that the card approves at that device.
   *
   * @param offer compact JWS, from an untrusted source
   * @throws EvidenceException {@link #NO_PART}; {@code unlock:request} if such a request opens no
   *     share; as the verification of an {@link UnlockOffer}
   */
  static UnlockAnswer answer(
      Ring ring, ApproverCard card, SignedRequest signed, String device, String offer) {
    SigningRequest request = signed.request();
    if (!UnlockDocument.takesAnswers(ring, request)) {
      throw new EvidenceException(
          CHECK, "this request may not open a share of key " + request.key());
    }
    UnlockOffer verified = OffersAtCard.verified(offer, ring, device, request.key());
    return CardAgreement.of(card)
        .filter(key -> verified.asks(card.name(), key))
        .map(key -> OffersAtCard.answer(verified, signed.id(), card.name(), key))
        .orElseThrow(() ->
            new EvidenceException(
                NO_PART,
                "the card of %s has no part in the lock of %s".formatted(card.name(), device)));
  }

  /**
   * Answers for a machine, which must be shown its own valid approval of the request.
   *
   * @throws EvidenceException as {@link SignedApproval#verified} and {@link #answer}
   */
  static UnlockAnswer ofMachine(
      Ring ring, ApproverCard card, AgentProtocol.AskAnswer ask, Instant now) {
    SignedRequest signed = SignedRequest.verified(ask.signedRequest(), ring);
    signed.requireRequesterIn(ring);
    signed.requireValidAt(now);
    Ring.Party device =
        ring.party(ask.device())
            .orElseThrow(() -> new EvidenceException(CHECK, "it names no device of this ring"));
    SignedApproval approval = SignedApproval.verified(ask.approval(), signed, ring, device, now);
    if (!signed.id().equals(ask.request()) || !approval.approval().agent().equals(card.name())) {
      throw new EvidenceException(CHECK, card.name() + " has not approved this request");
    }
    return answer(ring, card, signed, device.name(), ask.offer());
  }

  /** Proves a card's keys in a rehearsal. */
  static Answer rehearse(Ring ring, ApproverCard card, Question question) {
    if (!question.party().equals(card.name())) {
      return question.unproved(Answer.FAILED, "the question is for another card");
    }
    return CardProof.answer(ring, question, card::sign, CardAgreement.of(card));
  }
}
