package io.countersign.coordinator.internal.pause;

import akka.actor.ExtendedActorSystem;
import io.countersign.coordinator.journal.internal.JacksonEventSerializer;
import java.util.Map;

/** Serializer of pause events, stored as CBOR under a name and a version. */
final class PauseSerializer extends JacksonEventSerializer {
  PauseSerializer(ExtendedActorSystem system) {
    super(
        system,
        Map.of(
            "paused/1",
            PauseEvent.Paused.class,
            "resume-signed/1",
            PauseEvent.Consented.class,
            "resumed/1",
            PauseEvent.Resumed.class));
  }

  @Override
  public int identifier() {
    return 0x0c56;
  }
}
