package io.countersign.agent.internal.held;

import io.countersign.protocol.engine.DerivedKey;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Hex;
import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.Octets;

/**
 * A call to a node's held-key service. Only the operations that open the key have the fields from
 * {@code challenge} on.
 *
 * @param serial the card's serial; empty for {@link #NODE} and {@link #CREATE}
 * @param message the input of the operation
 * @param challenge the node's current random number for this card
 * @param seen the highest counter that the card has had from this node
 * @param change the number of PIN changes that the card's chain has passed
 * @param key the key-encrypting key as the typed PIN gives it, under {@link #boundKey}
 * @param former likewise from the value before an unconfirmed PIN change; otherwise empty
 */
record HeldCall(
    int v,
    String op,
    String serial,
    Octets message,
    Octets challenge,
    long seen,
    int change,
    Octets key,
    Octets former) {
  static final int VERSION = 1;

  static final String NODE = "node";
  static final String STATUS = "status";
  static final String CREATE = "create";
  static final String IMPORT = "import";
  static final String UNLOCK = "unlock";
  static final String VERIFY = "verify";
  static final String SIGN = "sign";
  static final String AGREE = "agree";
  static final String EXPORT = "export";
  static final String DELEGATE = "delegate";

  static final Octets KEY = Derivations.context("key");
  static final Octets FORMER = Derivations.context("former");

  private static final long MAX_COUNTER = 1L << 50;

  HeldCall {
    if (v != VERSION
        || !(serial.isEmpty() || Hex.spells(serial, 16))
        || seen < 0
        || seen > MAX_COUNTER
        || change < 0
        || change > Derivations.MAX_CHANGES) {
      throw new EvidenceException(HeldAnswer.REFUSED, "a field of the call is out of range");
    }
  }

  /** Returns a call that does not open the key. */
  static HeldCall plain(String op, String serial, byte[] message) {
    Octets none = Octets.EMPTY;
    return new HeldCall(VERSION, op, serial, Octets.of(message), none, 0, 0, none, none);
  }

  HeldCall at(Octets challenge, long seen, int change) {
    return new HeldCall(v, op, serial, message, challenge, seen, change, key, former);
  }

  HeldCall with(Octets key, Octets former) {
    return new HeldCall(v, op, serial, message, challenge, seen, change, key, former);
  }

  /**
   * Derives the key that serves this message and random number only (P2).
   *
   * @param twoKeys true if the call has {@code former}, so that nobody can strip it
   */
  DerivedKey boundKey(DerivedKey authKey, String node, boolean twoKeys) {
    Enc info = fields().text(node).number(twoKeys ? 2 : 1);
    return authKey.derive(challenge.sha256().toByteArray(), info.sha256().toByteArray());
  }

  /** Returns a hash of all fields. */
  Octets id() {
    return fields().octets(challenge).octets(key).octets(former).sha256();
  }

  private Enc fields() {
    return Derivations.label("call")
        .text(op)
        .text(serial)
        .octets(message.sha256())
        .text(Long.toString(seen))
        .number(change);
  }
}
