package io.countersign.agent.internal;

import io.countersign.agent.ApproverCard;
import io.countersign.agent.CardException;
import io.countersign.protocol.engine.internal.token.TokenUri;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The place of a card: a file or a PKCS#11 token. Every method throws {@link CardException} with
 * the cause and the next step. Callers erase the PINs that they pass.
 */
public interface CardLocation {
  /** The size of a new card's signature key, in bits. */
  int KEY_BITS = 3072;

  /** Parses a file name or a {@code pkcs11:} URI. */
  static CardLocation parse(String text) {
    String module = System.getenv().getOrDefault(TokenUri.MODULE_VARIABLE, "");
    return TokenUri.isOne(text)
        ? new TokenLocation(TokenUri.parse(text, module, CardException::new))
        : of(Path.of(text));
  }

  static CardLocation of(Path file) {
    return new FileLocation(file, SealedCard.Cost.DEFAULT);
  }

  /** Returns the card's file, or empty for a token. */
  Optional<Path> file();

  /** Returns what the card shows without its PIN. That is nothing for a PKCS#12 file. */
  Optional<PublicCard> publicData();

  /** Checks that {@link #create} would replace nothing, so that nobody types a PIN in vain. */
  void requireFree(String name);

  /**
   * Generates a signature key and an agreement key, and returns the unlocked card. Never replaces a
   * card.
   *
   * @param pin a new PIN for a file; the existing PIN of a token
   */
  ApproverCard create(String name, char[] pin);

  /**
   * Unlocks the card. The caller closes it.
   *
   * @param name the approver to whom it must belong, or empty for whomever it names
   */
  ApproverCard open(String name, char[] pin);

  /** Returns the manufacturer's certificates in DER, from that of the signature key upwards. */
  List<byte[]> chain(String name, char[] pin);

  /** Changes the PIN. After a crash, either the old or the new one works. */
  void changePin(char[] pin, char[] newPin);
}
