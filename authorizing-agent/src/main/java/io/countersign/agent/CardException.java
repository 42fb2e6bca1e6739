package io.countersign.agent;

import org.jspecify.annotations.Nullable;

/**
 * Thrown if a card or its PIN cannot be used. The message names the file and the next step, and
 * never contains the PIN.
 */
public final class CardException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public CardException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  public CardException(String message) {
    this(message, null);
  }
}
