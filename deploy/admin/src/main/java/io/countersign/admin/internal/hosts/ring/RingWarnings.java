package io.countersign.admin.internal.hosts.ring;

import io.countersign.protocol.ceremony.internal.TrialRules;
import io.countersign.protocol.evidence.Ring;
import java.util.Optional;

/** The warnings about a ring that lacks people or guards. */
public final class RingWarnings {
  private RingWarnings() {}

  /** Returns a warning if the ring has no people, and no rules restrict its machines. */
  public static Optional<String> unattended(Ring ring) {
    return TrialRules.approveEverything(ring.policy())
        ? Optional.of(
            "the cards on the approvers' nodes of ring "
                + ring.name()
                + " are machines that APPROVE EVERYTHING. Use it only for tests; 'countersign ring protections' leads to people")
        : Optional.empty();
  }

  /** Returns a warning if the ring's devices have no guard. */
  public static Optional<String> unguarded(Ring ring) {
    return ring.record().guards().isEmpty()
        ? Optional.of(
            "the devices of ring "
                + ring.name()
                + " have NO GUARD (--heartbeat-sources 0): they are never disarmed or erased")
        : Optional.empty();
  }
}
