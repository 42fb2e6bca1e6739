package io.countersign.admin;

import io.countersign.protocol.internal.text.AddressSecrets;

/** An expected failure. Its message names the cause and the next step; programs read its reason. */
public class AdminException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** The kinds of failure. */
  public enum Reason {
    /** Wrong input, or a problem on this machine. */
    LOCAL,
    /** Another node failed or was unreachable. */
    REMOTE,
    /** Refused by the ring's rules. */
    REFUSED,
    /** Impossible at present, for example because too few devices are up. */
    CANNOT_SUCCEED,
    /** Data was altered or does not match. */
    INTEGRITY
  }

  private final Reason reason;

  public AdminException(Reason reason, String message) {
    super(AddressSecrets.hide(message));
    this.reason = reason;
  }

  public final Reason reason() {
    return reason;
  }
}
