package io.countersign.device.internal.check;

import io.countersign.device.internal.refusal.RefusalException;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.wire.DeviceProtocol.Plan;
import io.countersign.protocol.wire.Refusal.Code;

/**
 * Recognizes a plan for another epoch of a key. Around a resharing, the coordinator or the device
 * may be one record behind. That is nobody's fault, and a later attempt succeeds. A plan's device
 * indices mean nothing in another epoch, so this check comes before any that uses them.
 */
public final class EpochCheck {
  private EpochCheck() {}

  /**
   * Requires that the plan is not for an ended or future epoch.
   *
   * @throws RefusalException {@code header:epoch}, as a temporary refusal
   */
  public static void require(Ring ring, Ring.KeySet key, Plan plan) {
    int current = KeyEpochs.epoch(key);
    if (plan.epoch() != current && !key.record().families().containsValue(plan.keyId().hex())) {
      throw new RefusalException(
          Code.NOT_READY,
          "header:epoch",
          "the plan is for epoch %d of key %s, and record %d has epoch %d"
              .formatted(plan.epoch(), key.name(), ring.sequence(), current));
    }
  }
}
