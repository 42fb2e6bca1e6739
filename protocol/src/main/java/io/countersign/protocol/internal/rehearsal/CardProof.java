package io.countersign.protocol.internal.rehearsal;

import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.unlock.Keepers;
import io.countersign.protocol.internal.unlock.SealedBox;
import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.Optional;

/**
 * A card's proof of both its keys: it decrypts a secret and signs it. The box's key is derived for
 * rehearsals only, so a question cannot make a card open anything else.
 */
public final class CardProof {
  private final Ring ring;
  private final Ring.Agent agent;
  private final Question question;
  private final Octets secret;

  /**
   * Prepares a question. The same seed and card give the same challenge and accept the same answer.
   *
   * @param seed random, and known only to the asker
   */
  public CardProof(Ring ring, String name, Octets seed) {
    this.ring = ring;
    this.agent = ring.agent(name).orElseThrow();
    Question plain =
        new Question(name, derive("challenge", seed), Octets.EMPTY, Octets.EMPTY, Octets.EMPTY);
    Optional<Keepers.Keeper> enrolled = Keepers.card(ring, name);
    this.secret = enrolled.isPresent() ? derive("secret", seed) : Octets.EMPTY;
    Octets context = plain.statement(ring).sha256();
    this.question =
        enrolled
            .map(card -> SealedBox.seal(card.agreement(), context, secret.toByteArray()))
            .map(box ->
                new Question(name, plain.challenge(), Octets.EMPTY, box.ephemeral(), box.sealed()))
            .orElse(plain);
  }

  private Octets derive(String purpose, Octets seed) {
    return new Enc().text(purpose).octets(seed).text(agent.serial()).sha256();
  }

  public Question question() {
    return question;
  }

  /** Returns true if the record lists an agreement key for the card, which is then tested too. */
  public boolean testsAgreement() {
    return secret.length() > 0;
  }

  public boolean isProvedBy(Answer answer) {
    return agent.verify(signed(ring, question, secret), answer.signature().toByteArray());
  }

  /** Answers a question with a card's keys. */
  public static Answer answer(
      Ring ring, Question question, Jws.Signer card, Optional<AgreementKey> agreement) {
    if (!question.wellFormed() || !question.asksCard()) {
      return question.unproved(Answer.FAILED, "the question is not one for a card");
    }
    SealedBox box = new SealedBox(question.ephemeral(), question.sealed());
    Optional<Octets> secret =
        question.sealed().length() == 0
            ? Optional.of(Octets.EMPTY)
            : agreement
                .flatMap(key -> box.open(key, question.statement(ring).sha256()))
                .map(Octets::of);
    return secret
        .map(opened -> question.proved(Octets.EMPTY, card.sign(signed(ring, question, opened))))
        .orElseGet(
            () -> question.unproved(Answer.FAILED, "its agreement key is not the enrolled one"));
  }

  private static byte[] signed(Ring ring, Question question, Octets secret) {
    return question.statement(ring).octets(secret).toOctets().toByteArray();
  }
}
