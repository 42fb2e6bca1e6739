package io.countersign.protocol.reshare.internal;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.Octets;

/** Verifies a device's identity signature. */
final class Statements {
  private Statements() {}

  static boolean isSigned(Ring ring, String device, Octets statement, Octets signature) {
    return ring.party(device)
        .filter(party -> party.verify(statement.toByteArray(), signature.toByteArray()))
        .isPresent();
  }
}
