package io.countersign.agent.internal;

import io.countersign.agent.ApproverCard;
import java.security.PublicKey;
import java.security.interfaces.RSAPublicKey;
import java.util.Optional;

/** The name and the public keys of a card. A PKCS#12 card has no agreement key. */
public record PublicCard(String name, RSAPublicKey userKey, Optional<PublicKey> agreementKey) {
  public static PublicCard of(ApproverCard card) {
    return new PublicCard(
        card.name(), card.publicKey(), card.agreement().map(ApproverCard.Agreement::publicKey));
  }
}
