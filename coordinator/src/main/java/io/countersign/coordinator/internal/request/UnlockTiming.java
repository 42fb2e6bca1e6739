package io.countersign.coordinator.internal.request;

import io.countersign.coordinator.internal.health.Health;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.internal.unlock.AdvanceUnlock;
import io.countersign.protocol.wire.LockState;
import java.util.Optional;

/**
 * Decides when the coordinator sends devices the approvals of an {@link AdvanceUnlock}, a request
 * to open a key's locked shares for a proposed resharing. An opened share stays open for an hour at
 * most, so that hour must not begin before the resharing can use it.
 */
final class UnlockTiming {
  private UnlockTiming() {}

  /** Returns the reason why a request's approvals are kept back, if they are. */
  static Optional<String> whyDeferred(Ring ring, SigningRequest request, Health health) {
    if (AdvanceUnlock.isEarly(ring, request)) {
      return Optional.of("it takes effect once its change to the ring is approved");
    }
    return isReserve(request) && !needsAdminKey(ring, health)
        ? Optional.of("it is used only if another key is unlocked after the admin key has closed")
        : Optional.empty();
  }

  /**
   * Returns true for an advance unlock of the admin key. It is held in reserve, because the
   * approvals of the change itself open that key for the first hour.
   */
  static boolean isReserve(SigningRequest request) {
    return request.key().equals(RingRecord.SWA) && AdvanceUnlock.sequence(request).isPresent();
  }

  private static boolean needsAdminKey(Ring ring, Health health) {
    return !isHeld(ring.swa(), health)
        && ring.policy().custody().reshares().stream()
            .flatMap(order -> ring.key(order.key()).stream())
            .anyMatch(key -> isHeld(key, health));
  }

  private static boolean isHeld(Ring.KeySet key, Health health) {
    return key.record().devices().stream()
            .flatMap(device -> health.locks().of(device.name(), key.name()).stream())
            .filter(lock -> lock.state().equals(LockState.HELD))
            .count()
        >= key.record().threshold();
  }
}
