package io.countersign.protocol.thresholdrsa;

import java.util.OptionalInt;

/**
 * Thrown when a cryptographic check fails. {@link #check()} is its code, such as {@code
 * hop:release} or {@code proof:range}. The detail gives the actual and the expected value, never a
 * secret. Code that catches it rejects the input and changes nothing else (I8).
 */
public final class CheckFailed extends RuntimeException {
  private static final int NOBODY = 0;

  private final String check;
  private final String detail;
  private final int culprit;

  /** Creates a failure that blames no device. */
  public CheckFailed(String check, String detail) {
    this(check, detail, NOBODY);
  }

  /**
   * Creates a failure that blames one device.
   *
   * @param culprit index of the device, from 1; 0 for none
   */
  public CheckFailed(String check, String detail, int culprit) {
    super(check + ": " + detail);
    this.check = check;
    this.detail = detail;
    this.culprit = culprit;
  }

  /** Returns the check code. */
  public String check() {
    return check;
  }

  /** Returns a description of the actual and the expected value. */
  public String detail() {
    return detail;
  }

  /** Returns the index of the device at fault, if the check identifies one. */
  public OptionalInt culprit() {
    return culprit == NOBODY ? OptionalInt.empty() : OptionalInt.of(culprit);
  }
}
