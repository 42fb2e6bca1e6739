package io.countersign.device.internal.check;

import io.countersign.device.internal.refusal.RefusalException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedDissent;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.MandateEnd;
import io.countersign.protocol.wire.DeviceProtocol.Veto;
import io.countersign.protocol.wire.Refusal.Code;
import java.time.Instant;

/**
 * Validates a {@code Veto} message. The device trusts the signature of the person or requester, not
 * the sender.
 */
public final class VetoCheck {
  private VetoCheck() {}

  /** A request, and the name of the person or requester who ends it. */
  public record Checked(SignedRequest request, String by) {}

  /**
   * Runs all checks. A request that is not valid yet can be vetoed.
   *
   * @throws RefusalException or EvidenceException, for the first check that fails
   */
  public static Checked check(Veto veto, Ring ring, Instant now) {
    SignedRequest request = SignedRequest.verified(veto.signedRequest(), ring);
    PrepareChecks.checkId(veto.request(), request);
    long notAfter = request.request().notAfter();
    if (now.getEpochSecond() > notAfter) {
      throw new RefusalException(
          Code.EXPIRED, "request:expired", "was valid until " + Instant.ofEpochSecond(notAfter));
    }
    if (MandateEnd.isOne(veto.dissent())) {
      MandateEnd.verify(veto.dissent(), request, ring);
      request.requireRequesterIn(ring);
      return new Checked(request, request.request().requester());
    }
    SignedDissent refusal = SignedDissent.verified(veto.dissent(), request, ring, now);
    refusal.requireVeto(request.request(), ring);
    return new Checked(request, refusal.dissent().agent());
  }
}
