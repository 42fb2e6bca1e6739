package io.countersign.admin.internal.changes.key;

import io.countersign.protocol.ceremony.Laptop;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Gives a key that is added to a ring of laptops the settings of the ring's first keys. Otherwise
 * not every majority of the holders could sign.
 */
public final class LaptopKeyDefaults {
  private LaptopKeyDefaults() {}

  /**
   * Lets every laptop request the key, and counts the requesting holder's approval. It changes
   * nothing in any other kind of ring.
   */
  public static void applyTo(RingChange change, Ring ring, String key) {
    List<Laptop> laptops = Laptop.in(ring);
    if (laptops.isEmpty()) {
      return;
    }
    change.policy(policy ->
        policy.with(
            new AccessPolicy.Key(
                key,
                Map.of(),
                /* selfApproval= */ true,
                /* veto= */ false,
                /* chained= */ false,
                policy.key(key).filter(AccessPolicy.Key::ownerConsent).isPresent())));
    for (Laptop laptop : laptops) {
      if (!laptop.isExcludedFrom(ring)) {
        change.policy(policy -> withRight(policy, laptop.requester(), key));
      }
    }
  }

  private static AccessPolicy withRight(AccessPolicy policy, String requester, String key) {
    AccessPolicy.Requester rights = policy.requester(requester).orElseThrow();
    List<String> keys =
        Stream.concat(rights.keys().stream(), Stream.of(key)).distinct().sorted().toList();
    return policy.with(new AccessPolicy.Requester(requester, rights.person(), keys));
  }
}
