package io.countersign.client.service;

import java.util.Locale;

/** The verb of a {@link Sentence}. {@link #toString} is its spelling in a policy. */
public enum Operation {
  ENCRYPT,
  DECRYPT,
  TRANSLATE,
  SIGN,
  VERIFY,
  MAC,
  VERIFY_MAC,
  RANDOM,
  /** Moves a ciphertext to the current key, without showing its content. */
  REWRAP,
  /** Makes a {@link DataKey}. */
  DATA_KEY;

  /** Returns true if the result is a verdict rather than data. */
  public boolean verifies() {
    return this == VERIFY || this == VERIFY_MAC;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
