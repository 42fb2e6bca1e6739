package io.countersign.protocol.wire;

import java.util.Optional;

/**
 * Thrown if a message is rejected before delivery: it is malformed, forged, expired, replayed or
 * misaddressed.
 */
public final class WireException extends RuntimeException {
  private final String check;
  private final String sender;

  public WireException(String check, String detail) {
    this(check, check + ": " + detail, "");
  }

  private WireException(String check, String message, String sender) {
    super(message);
    this.check = check;
    this.sender = sender;
  }

  /** Returns a copy that names the message's authenticated sender. */
  public WireException sentBy(String name) {
    return new WireException(check, String.valueOf(getMessage()), name);
  }

  /** Returns the sender, if it was authenticated before the message was rejected. */
  public Optional<String> sender() {
    return sender.isEmpty() ? Optional.empty() : Optional.of(sender);
  }

  /** Returns the failed check, such as {@code envelope:signature}. */
  public String check() {
    return check;
  }
}
