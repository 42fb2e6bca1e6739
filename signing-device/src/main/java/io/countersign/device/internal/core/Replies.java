package io.countersign.device.internal.core;

import io.countersign.device.internal.check.PrepareChecks;
import io.countersign.device.internal.ledger.Attempt;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol.Hop;
import io.countersign.protocol.wire.DeviceProtocol.HopSigned;
import io.countersign.protocol.wire.DeviceProtocol.PartiallySigned;
import io.countersign.protocol.wire.DeviceProtocol.Proved;
import io.countersign.protocol.wire.DeviceProtocol.Voted;

/**
 * Builds a device's replies about an attempt from the ledger, so that a repeated request gets the
 * same reply.
 */
final class Replies {
  private Replies() {}

  static Voted voted(PrepareChecks.Checked checked, Octets vote) {
    return new Voted(
        checked.request().id(),
        checked.plan().attempt(),
        checked.header().octets(),
        checked.index(),
        vote);
  }

  static PartiallySigned partiallySigned(Octets request, Attempt attempt, Job.PartialMade made) {
    return new PartiallySigned(
        request,
        attempt.plan().attempt(),
        attempt.header().octets(),
        attempt.index(),
        made.y(),
        made.signature());
  }

  static HopSigned hopSigned(Octets request, Attempt attempt, Hop hop) {
    return new HopSigned(request, attempt.plan().attempt(), attempt.header().octets(), hop);
  }

  static Proved proved(Octets request, Attempt attempt, Octets proof) {
    return new Proved(
        request, attempt.plan().attempt(), attempt.header().octets(), attempt.index(), proof);
  }
}
