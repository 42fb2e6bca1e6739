package io.countersign.protocol.evidence.internal.request;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SigningRequest;

/**
 * Says what a requester may ask for. One without a policy entry may use every key. A person who
 * proposes with a card has the admin key, and may ask to unlock any key.
 */
public final class RequesterRights {
  private RequesterRights() {}

  /**
   * Returns true if the requester may submit a request. One that may use the admin key may also ask
   * any key for an administrative signature, or a key's owner could never be asked for consent.
   */
  public static boolean allow(AccessPolicy policy, SigningRequest request) {
    return hasKey(policy, request.requester(), request.key())
        || (RequestKind.of(request) == RequestKind.UNLOCK
            && policy.person(request.requester()).isPresent())
        || (RequestKind.of(request) == RequestKind.ADMIN
            && hasKey(policy, request.requester(), RingRecord.SWA));
  }

  /** Returns true if the requester has the right for a key. */
  public static boolean hasKey(AccessPolicy policy, String requester, String key) {
    return policy
        .requester(requester)
        .map(rights -> rights.keys().contains(key))
        .orElseGet(() -> key.equals(RingRecord.SWA) || policy.person(requester).isEmpty());
  }
}
