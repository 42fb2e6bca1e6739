package io.countersign.coordinator.internal.delegation;

import akka.actor.ExtendedActorSystem;
import io.countersign.deploy.fuzz.Part;
import java.util.List;

/** Fuzzes the journal's events about delegations. */
public final class DelegationParts {
  private DelegationParts() {}

  public static Part events(ExtendedActorSystem system) {
    return Part.events(
        new DelegationSerializer(system),
        List.of(
            new DelegationEvent.Registered("a.b.c", 1),
            new DelegationEvent.Revoked("a.b.c", 2),
            new DelegationUses.Used("ab", 1, 3, "cd")));
  }
}
