package io.countersign.agent.internal;

import io.countersign.agent.CardException;
import io.countersign.protocol.engine.internal.token.TokenUri;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.RecordKeys;
import io.countersign.protocol.internal.text.Printable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;

/**
 * The JSON file of a card whose keys a token's own tool made. It holds the name, for which a PIV
 * token has no place, and no secret. Ids (CKA_ID) and public keys are in hex.
 *
 * @param token a PKCS#11 URI, which names the library and the token to try first
 */
record AdoptedCard(
    int v,
    String type,
    String name,
    String token,
    String signatureId,
    String userKey,
    String agreementId,
    String agreementKey) {
  static final String TYPE = "countersign-adopted-card";
  private static final int VERSION = 1;

  static AdoptedCard of(String name, String token, TokenKey signature, TokenKey agreement) {
    var _ = RecordKeys.card(name, signature.spki());
    return new AdoptedCard(
        VERSION,
        TYPE,
        Name.require("agent", name),
        token,
        signature.id(),
        signature.spki(),
        agreement.id(),
        agreement.spki());
  }

  /** Parses the text of a file. */
  static AdoptedCard parse(Path file, String text) {
    byte[] json = text.getBytes(StandardCharsets.UTF_8);
    try {
      if (Json.version("card", json, Integer.MAX_VALUE) > VERSION) {
        throw new CardException(file + " is from a later release: upgrade this program");
      }
      AdoptedCard card = Json.read("card", json, AdoptedCard.class);
      if (card.v != VERSION || !card.type.equals(TYPE) || !TokenUri.isOne(card.token)) {
        throw new EvidenceException("card", "a field is out of range");
      }
      Name.require("agent", card.publicData().name());
      return card;
    } catch (EvidenceException | IllegalArgumentException e) {
      throw new CardException(
          "card " + file + " is damaged: delete it, and run 'countersign card adopt' again", e);
    }
  }

  byte[] encoded() {
    try {
      return (Json.pretty().writeValueAsString(this) + "\n").getBytes(StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  PublicCard publicData() {
    try {
      return new PublicCard(
          name, RecordKeys.card(name, userKey), Optional.of(TokenKey.p256(agreementKey)));
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException("not a P-256 key", e);
    }
  }

  /** Refuses a token without these keys, before a PIN could use up one of its tries. */
  void requireAmong(List<TokenKey> present) {
    require(present, signatureId, userKey);
    require(present, agreementId, agreementKey);
  }

  boolean isAmong(List<TokenKey> present) {
    return has(present, signatureId, userKey) && has(present, agreementId, agreementKey);
  }

  private static boolean has(List<TokenKey> present, String id, String spki) {
    return present.stream().anyMatch(key -> key.id().equals(id) && key.spki().equals(spki));
  }

  private void require(List<TokenKey> present, String id, String spki) {
    if (!has(present, id, spki)) {
      throw new CardException(
          "key %s of the token is not the one that %s adopted: insert the right token, or adopt its new keys for 'countersign member replace-card'"
              .formatted(Printable.of(id), name));
    }
  }
}
