package io.countersign.agent.internal;

import io.countersign.agent.ApproverCard;
import io.countersign.protocol.engine.AgreementKey;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.interfaces.ECPublicKey;
import java.security.spec.X509EncodedKeySpec;
import java.util.Optional;

/** Adapts a card's agreement key to the engine's. */
public final class CardAgreement {
  private CardAgreement() {}

  /** Returns empty for a card without an agreement key. */
  public static Optional<AgreementKey> of(ApproverCard card) {
    return card.agreement()
        .map(key ->
            AgreementKey.onCard(
                key.publicKey().getEncoded(), peer -> key.sharedSecret(publicKey(peer))));
  }

  private static ECPublicKey publicKey(byte[] spki) {
    try {
      return (ECPublicKey)
          KeyFactory.getInstance("EC").generatePublic(new X509EncodedKeySpec(spki));
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException("not a P-256 key", e);
    }
  }
}
