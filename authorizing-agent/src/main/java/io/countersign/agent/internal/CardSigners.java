package io.countersign.agent.internal;

import io.countersign.agent.ApproverCard;
import io.countersign.agent.CardException;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.form.CardSignature;
import java.security.interfaces.RSAPublicKey;

/** The signers that add a {@link CardSignature}. */
public final class CardSigners {
  private CardSigners() {}

  /** Returns the signer that the card's enrolment in this ring calls for. */
  public static Jws.Signer of(ApproverCard card, Ring ring) {
    return CardSignature.key(ring, card.name()).map(key -> both(card, key)).orElse(card::sign);
  }

  /** Returns a signer with the user's key and this certified key of the same token. */
  public static Jws.Signer both(ApproverCard card, RSAPublicKey certified) {
    if (!(card instanceof UnlockedCard unlocked)) {
      throw missing();
    }
    return new CardSignature.Signer(card::sign, message -> unlocked.signWith(certified, message));
  }

  static CardException missing() {
    return new CardException(
        "this card lacks the key that its manufacturer certified: use the PKCS#11 token that has that key and its certificate");
  }
}
