package io.countersign.device.internal.check;

import io.countersign.device.internal.refusal.RefusalException;
import io.countersign.protocol.evidence.AttemptPlan;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.thresholdrsa.KeyId;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SessionHeader;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.wire.DeviceProtocol.Plan;
import io.countersign.protocol.wire.Refusal.Code;
import java.util.List;
import java.util.OptionalInt;

/**
 * Derives an attempt's session header from the configuration, the request and the plan. The session
 * id and the salt are computed here and never accepted from a sender.
 */
public final class SessionHeaders {
  private final Ring ring;

  public SessionHeaders(Ring ring) {
    this.ring = ring;
  }

  /**
   * Computes the session header.
   *
   * @param key the key, whose devices the plan names by their indices 1 to n
   * @param requestId SHA-256 of the request's payload
   * @param grantSlot the request's slot, if it is made under a grant
   */
  public SessionHeader header(
      Ring.KeySet key, SigningRequest request, Octets requestId, Plan plan, OptionalInt grantSlot) {
    return new AttemptPlan(
            plan.attempt(),
            SigningMode.fromLabel(plan.mode()),
            new KeyId(plan.keyId()),
            plan.epoch(),
            plan.row(),
            plan.signers())
        .header(key, request, requestId, grantSlot);
  }

  /** Returns the device that has the given index in a key, and with it its identity key. */
  public Ring.Party party(Ring.KeySet key, int index) {
    return ring.party(key.device(index).name()).orElseThrow();
  }

  /**
   * Checks that the key and all signers are still active.
   *
   * @throws RefusalException {@code request:key} if the key was deleted; {@code header:revoked} if
   *     a signer was revoked, in which case another signer set may succeed
   */
  public void requireActive(Ring.KeySet key, List<Integer> signers) {
    if (key.deleted()) {
      throw new RefusalException(Code.EXPIRED, "request:key", "key " + key.name() + " was deleted");
    }
    for (int signer : signers) {
      Ring.Party party = party(key, signer);
      if (party.revoked()) {
        throw new RefusalException(
            Code.ATTEMPT_USED, "header:revoked", "the signer " + party.name() + " is revoked");
      }
    }
  }
}
