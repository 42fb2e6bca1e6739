package io.countersign.service.internal.policy;

import io.countersign.service.internal.ServiceException;
import java.util.Optional;

/** The verb of a sentence. {@link #toString} is its spelling in calls and policies. */
public enum Operation {
  SIGN,
  VERIFY,
  ENCRYPT,
  DECRYPT,
  MAC,
  VERIFY_MAC,
  TRANSLATE,
  RANDOM,
  REWRAP,
  DATA_KEY;

  /**
   * @throws ServiceException if the word names no operation
   */
  public static Operation parse(String word) {
    return Words.find(values(), word)
        .orElseThrow(() ->
            ServiceException.badRequest(
                "op "
                    + Words.quoted(word)
                    + " is unknown: use one of "
                    + String.join(", ", Words.all(values()))));
  }

  /** Returns the kind of mechanism that the operation uses. Random numbers need none. */
  public Optional<Mechanism.Kind> kind() {
    return switch (this) {
      case SIGN, VERIFY -> Optional.of(Mechanism.Kind.SIGNATURE);
      case ENCRYPT, DECRYPT, TRANSLATE, REWRAP, DATA_KEY -> Optional.of(Mechanism.Kind.ENCRYPTION);
      case MAC, VERIFY_MAC -> Optional.of(Mechanism.Kind.MAC);
      case RANDOM -> Optional.empty();
    };
  }

  /** Returns true if the operation opens or checks protected data. */
  public boolean consumes() {
    return this == VERIFY
        || this == DECRYPT
        || this == VERIFY_MAC
        || this == TRANSLATE
        || this == REWRAP;
  }

  /** Returns true if the operation protects data. */
  public boolean produces() {
    return this == SIGN || this == MAC || encrypts();
  }

  /** Returns true if the operation yields a ciphertext. */
  public boolean encrypts() {
    return this == ENCRYPT || this == TRANSLATE || this == REWRAP || this == DATA_KEY;
  }

  @Override
  public String toString() {
    return Words.of(this);
  }
}
