package io.countersign.agent;

import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An approval that the card is still signing, or that is signed but not yet durable.
 *
 * @param askers the coordinators that wait for it, in the order in which they asked
 * @param signed the signed approval, which must not be sent yet; null while the card is signing
 */
record PendingApproval(Set<String> askers, @Nullable CachedApproval signed) {
  PendingApproval {
    askers = new LinkedHashSet<>(askers);
  }

  static PendingApproval of(String asker) {
    return new PendingApproval(Set.of(asker), null);
  }

  PendingApproval and(String asker) {
    PendingApproval more = new PendingApproval(askers, signed);
    more.askers.add(asker);
    return more;
  }

  PendingApproval signed(CachedApproval approval) {
    return new PendingApproval(askers, approval);
  }
}
