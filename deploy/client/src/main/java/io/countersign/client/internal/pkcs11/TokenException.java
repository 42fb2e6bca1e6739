package io.countersign.client.internal.pkcs11;

import java.util.Optional;

/** A well-formed call that fails with a PKCS#11 return value. The connection goes on. */
final class TokenException extends Exception {
  private static final long serialVersionUID = 1L;

  private final ReturnValue value;

  /** A failure that tools provoke in normal use, which the operator need not see. */
  TokenException(ReturnValue value) {
    this.value = value;
  }

  /**
   * @param explanation for the operator, because the tool sees only the return value
   */
  TokenException(ReturnValue value, String explanation) {
    super(explanation);
    this.value = value;
  }

  ReturnValue value() {
    return value;
  }

  Optional<String> explanation() {
    return Optional.ofNullable(getMessage());
  }
}
