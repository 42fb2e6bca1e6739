package io.countersign.agent.internal.held;

import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.DerivedKey;
import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.Octets;
import java.security.SecureRandom;

/** The symmetric computations that the card and the node share. */
final class Derivations {
  static final int BYTES = DerivedKey.OCTETS;

  /** Bounds the node's work to follow a card's chain. */
  static final int MAX_CHANGES = 10_000;

  private static final SecureRandom RANDOM = new SecureRandom();

  private Derivations() {}

  static Enc label(String purpose) {
    return new Enc().text("countersign/held/" + purpose);
  }

  static Octets context(String purpose) {
    return label(purpose).toOctets();
  }

  static Octets random() {
    byte[] bytes = new byte[BYTES];
    RANDOM.nextBytes(bytes);
    return Octets.of(bytes);
  }

  /** Returns a new array, which the caller wipes if it is secret. */
  static byte[] xor(byte[] a, Octets b) {
    byte[] sum = b.toByteArray();
    for (int i = 0; i < BYTES; i++) {
      sum[i] ^= a[i];
    }
    return sum;
  }

  /** Returns the pad that hides a former masked key. */
  static Octets pad(Octets chain) {
    return label("pad").octets(chain).sha256();
  }

  /** Steps a chain forwards. Earlier pads cannot be computed from the result. */
  static Octets next(Octets chain) {
    return label("chain").octets(chain).sha256();
  }

  /** Returns the key of a call's result, which only the right PIN gives. */
  static DerivedKey resultKey(DerivedKey kek, Octets call) {
    return kek.derive(call.toByteArray(), context("result").toByteArray());
  }

  /** Returns the key of a message that is sealed to a node's agreement key. */
  static DerivedKey agreed(AgreementKey own, Octets peer, Octets ephemeral, Octets context) {
    return own.secretWith(peer.toByteArray(), ephemeral.toByteArray(), context.toByteArray());
  }
}
