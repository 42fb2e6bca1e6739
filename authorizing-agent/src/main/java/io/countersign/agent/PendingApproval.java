package io.countersign.agent;

import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An approval under way: the card is signing it, or has signed it and the log has not confirmed it.
 *
 * @param askers coordinators that wait for it, in the order in which they asked
 * @param signed what the card made of it, which nobody may see yet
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
