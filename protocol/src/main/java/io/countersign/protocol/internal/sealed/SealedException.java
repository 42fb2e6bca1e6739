package io.countersign.protocol.internal.sealed;

/** A sealed call or answer that was not accepted. The message is safe to send in clear. */
public final class SealedException extends RuntimeException {
  /** The check that fails while the recipient cannot remember another call. */
  public static final String BUSY = "sealed:busy";

  private static final long serialVersionUID = 1L;

  private final String check;

  SealedException(String check, String message) {
    super(message);
    this.check = check;
  }

  static SealedException malformed() {
    return new SealedException("sealed:form", "this is not a sealed message of version 1");
  }

  /**
   * Returns {@code sealed:form}, {@code sealed:key}, {@code sealed:replayed}, {@code sealed:time}
   * or {@link #BUSY}.
   */
  public String check() {
    return check;
  }
}
