package io.countersign.agent.internal.held;

import io.countersign.protocol.thresholdrsa.Octets;

/**
 * A node's answer to a call.
 *
 * @param code one of the constants
 * @param detail the cause and the next step, unless the code is {@link #OK}
 * @param counter the number of events of this key at this node
 * @param challenge the random number for the next call
 * @param pad uncovers the card's former value, if the former PIN was typed; otherwise empty
 * @param result the output; encrypted if the call opened the key
 */
public record HeldAnswer(
    String code,
    String detail,
    long counter,
    int triesLeft,
    Octets challenge,
    Octets pad,
    Octets result) {
  public static final String OK = "ok";
  public static final String STALE = "stale";
  public static final String WRONG_PIN = "wrong-pin";
  public static final String LOCKED = "locked";
  public static final String DESTROYED = "destroyed";
  public static final String UNKNOWN = "unknown";
  public static final String REFUSED = "refused";
  public static final String HALTED = "halted";

  static HeldAnswer of(String code, String detail) {
    return new HeldAnswer(code, detail, 0, 0, Octets.EMPTY, Octets.EMPTY, Octets.EMPTY);
  }

  HeldAnswer with(Octets pad, Octets result) {
    return new HeldAnswer(code, detail, counter, triesLeft, challenge, pad, result);
  }

  boolean is(String other) {
    return code.equals(other);
  }
}
