package io.countersign.protocol.internal.rehearsal;

import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.Octets;

/**
 * Asks a device to prove one share, or an approver's card to prove its keys.
 *
 * @param party the device or approver
 * @param challenge 32 bytes that nobody could predict
 * @param keyId the sharing; empty for a card
 * @param ephemeral with {@code sealed}, a secret for a card's agreement key; empty if it has none
 */
public record Question(
    String party, Octets challenge, Octets keyId, Octets ephemeral, Octets sealed) {
  /** Length of a challenge. */
  public static final int BYTES = 32;

  private static final int MAX_BOX_BYTES = 128;

  /** Returns true if the fields have plausible lengths. */
  public boolean wellFormed() {
    return Name.isValid(party)
        && challenge.length() == BYTES
        && (asksCard() || keyId.length() == BYTES)
        && ephemeral.length() <= MAX_BOX_BYTES
        && sealed.length() <= MAX_BOX_BYTES;
  }

  public boolean asksCard() {
    return keyId.length() == 0;
  }

  /** Starts a statement. Its first byte is 0, so it is never the signing input of a JWS. */
  Enc statement(Ring ring) {
    return new Enc()
        .text("countersign/rehearsal")
        .octets(ring.genesis())
        .text(party)
        .octets(challenge)
        .octets(keyId);
  }

  /** Returns an answer without a proof. */
  public Answer unproved(String state, String detail) {
    return new Answer(party, challenge, state, detail, Octets.EMPTY, Octets.EMPTY);
  }

  Answer proved(Octets proof, byte[] signature) {
    return new Answer(party, challenge, Answer.PROVED, "", proof, Octets.of(signature));
  }
}
