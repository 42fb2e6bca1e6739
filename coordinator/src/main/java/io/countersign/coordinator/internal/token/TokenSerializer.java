package io.countersign.coordinator.internal.token;

import akka.actor.ExtendedActorSystem;
import io.countersign.coordinator.journal.internal.JacksonEventSerializer;
import java.util.Map;

/** Serializer of access token events, stored as CBOR under a name and a version. */
final class TokenSerializer extends JacksonEventSerializer {
  TokenSerializer(ExtendedActorSystem system) {
    super(
        system,
        Map.of("token-made/1", TokenEvent.Made.class, "token-ended/1", TokenEvent.Ended.class));
  }

  @Override
  public int identifier() {
    return 0x0c53;
  }
}
