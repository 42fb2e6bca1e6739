package io.countersign.agent.internal;

import io.countersign.agent.CardException;
import io.countersign.deploy.fuzz.Form;
import io.countersign.deploy.fuzz.Part;
import io.countersign.deploy.fuzz.People;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;

/** The fuzz target for a person's card file. */
public final class CardParts {
  private static final SealedCard.Cost CHEAPEST = new SealedCard.Cost(64, 1, 1);

  private CardParts() {}

  /** Opens only cards with the cheapest PIN hash. */
  public static Part file() throws GeneralSecurityException {
    KeyPairGenerator ec = KeyPairGenerator.getInstance("EC");
    ec.initialize(256);
    CardKeys keys = new CardKeys(People.CARDS.card("ada"), ec.generateKeyPair());
    Path file = Path.of("ada.card");
    return Part.of(
            Form.JSON,
            bytes -> {
              SealedCard card = SealedCard.parse(file, new String(bytes, StandardCharsets.UTF_8));
              card.publicData(file);
              Part.accepted(card.argon2id().equals(CHEAPEST));
              card.unseal(file, "123456".toCharArray());
            },
            SealedCard.seal("ada", keys, "123456".toCharArray(), CHEAPEST).encoded())
        .refusing(CardException.class);
  }
}
