package io.countersign.deploy.tls;

import java.security.cert.CertificateException;

/** A peer's certificate does not belong to a party that is allowed on this connection. */
public final class PinningException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final String check;

  public PinningException(String check, String detail) {
    super(check + ": " + detail);
    this.check = check;
  }

  /** Returns the check code, such as {@code tls:pin}, {@code tls:address} or {@code tls:role}. */
  public String check() {
    return check;
  }

  /** Returns the failure that a trust manager throws, whose cause carries the code. */
  static CertificateException rejection(String check, String detail) {
    PinningException cause = new PinningException(check, detail);
    return new CertificateException(cause.getMessage(), cause);
  }
}
