package io.countersign.deploy.tls;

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
}
