package io.countersign.deploy.byzantine;

import io.countersign.protocol.wire.EnvelopeOpener;
import io.countersign.protocol.wire.SealedEnvelope;
import io.countersign.protocol.wire.WireException;
import java.util.Optional;

/** Opens envelopes for a hostile node that has replaced an honest one in a running ring. */
public final class Arrivals {
  private Arrivals() {}

  /** Returns empty for an envelope that was sent before this node started. Other faults throw. */
  public static Optional<EnvelopeOpener.Opened> open(
      EnvelopeOpener opener, SealedEnvelope envelope) {
    try {
      return Optional.of(opener.open(envelope));
    } catch (WireException e) {
      if (String.valueOf(e.getMessage())
          .matches("envelope:replay: issued \\d+, before .+ began at \\d+")) {
        return Optional.empty();
      }
      throw e;
    }
  }
}
