package io.countersign.coordinator.internal.delegation;

import akka.actor.ExtendedActorSystem;
import io.countersign.coordinator.journal.internal.JacksonEventSerializer;
import java.util.Map;

/** Serializer of delegation events, stored as CBOR under a name and a version. */
final class DelegationSerializer extends JacksonEventSerializer {
  DelegationSerializer(ExtendedActorSystem system) {
    super(
        system,
        Map.of(
            "delegation-registered/1",
            DelegationEvent.Registered.class,
            "delegation-revoked/1",
            DelegationEvent.Revoked.class,
            "delegation-used/1",
            DelegationUses.Used.class));
  }

  @Override
  public int identifier() {
    return 0x0c55;
  }
}
