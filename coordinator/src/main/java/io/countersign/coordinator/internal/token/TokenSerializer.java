package io.countersign.coordinator.internal.token;

import akka.serialization.SerializerWithStringManifest;
import com.fasterxml.jackson.core.JsonProcessingException;
import io.countersign.coordinator.internal.event.EventSerializer;
import java.io.IOException;

/** Events of access tokens, in the form that {@link EventSerializer} gives those of requests. */
final class TokenSerializer extends SerializerWithStringManifest {
  private static final String MADE = "token-made/1";
  private static final String ENDED = "token-ended/1";

  @Override
  public int identifier() {
    return 0x0c53;
  }

  @Override
  public String manifest(Object event) {
    return event instanceof TokenEvent.Made ? MADE : ENDED;
  }

  @Override
  public byte[] toBinary(Object event) {
    try {
      return EventSerializer.MAPPER.writeValueAsBytes(event);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException(event.getClass().getName() + " is not an event", e);
    }
  }

  /**
   * @throws IllegalArgumentException for a manifest that this program does not know, or octets that
   *     are not exactly one event of it
   */
  @Override
  public Object fromBinary(byte[] octets, String manifest) {
    try {
      return switch (manifest) {
        case MADE -> EventSerializer.MAPPER.readValue(octets, TokenEvent.Made.class);
        case ENDED -> EventSerializer.MAPPER.readValue(octets, TokenEvent.Ended.class);
        default ->
            throw new IllegalArgumentException(
                "event '" + manifest + "' is not known; upgrade Countersign on this machine");
      };
    } catch (IOException e) {
      throw new IllegalArgumentException("octets are not an event " + manifest, e);
    }
  }
}
