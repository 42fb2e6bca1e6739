package io.countersign.client.ca;

import java.util.Arrays;
import java.util.Locale;

/** Why a certificate is revoked (RFC 5280, section 5.3.1). */
public enum RevocationReason {
  UNSPECIFIED(0),
  KEY_COMPROMISE(1),
  CA_COMPROMISE(2),
  AFFILIATION_CHANGED(3),
  SUPERSEDED(4),
  CESSATION_OF_OPERATION(5),
  /** A suspension. A later revocation replaces it. */
  CERTIFICATE_HOLD(6),
  PRIVILEGE_WITHDRAWN(9);

  private final int code;

  RevocationReason(int code) {
    this.code = code;
  }

  /** Returns the name on the command line, such as {@code key-compromise}. */
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  int code() {
    return code;
  }

  static RevocationReason of(int code) {
    return Arrays.stream(values()).filter(one -> one.code == code).findAny().orElse(UNSPECIFIED);
  }

  /** Returns true if this reason is graver than the one that a CRL already gives. */
  boolean replaces(RevocationReason earlier) {
    return this != earlier
        && (earlier == CERTIFICATE_HOLD || (isCompromise() && !earlier.isCompromise()));
  }

  private boolean isCompromise() {
    return this == KEY_COMPROMISE || this == CA_COMPROMISE;
  }
}
