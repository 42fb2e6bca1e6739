package io.countersign.protocol.wire;

import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.thresholdrsa.Octets;

/** Builds envelopes whose session opening has arbitrary content but a valid sender signature. */
public final class Openings {
  private Openings() {}

  /** The envelope with another opening. */
  public static SealedEnvelope with(
      SealedEnvelope envelope, Octets opening, IdentitySigner sender) {
    return new SealedEnvelope(
        opening,
        Octets.of(sender.sign(SessionBinding.signed(opening))),
        envelope.sequence(),
        envelope.issued(),
        envelope.expires(),
        envelope.sealed());
  }
}
