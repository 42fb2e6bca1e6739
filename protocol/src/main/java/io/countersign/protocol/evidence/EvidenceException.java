package io.countersign.protocol.evidence;

/**
 * Thrown if a signed object is malformed or fails verification. The message says what was found and
 * what was expected.
 */
public final class EvidenceException extends RuntimeException {
  private final String check;

  /**
   * @param check the name of the failed check, such as {@code request:signature}
   * @param detail the found and expected values; never a secret
   */
  public EvidenceException(String check, String detail) {
    super(check + ": " + detail);
    this.check = check;
  }

  /** Returns the name of the failed check, such as {@code request:signature}. */
  public String check() {
    return check;
  }
}
