package io.countersign.protocol.wire;

import io.countersign.protocol.thresholdrsa.Octets;
import java.util.Objects;

/**
 * The plaintext of an envelope.
 *
 * @param type the registered type name of the payload
 * @param payload the message, in CBOR
 */
record Body(String type, Octets payload) {
  /** Rejects null fields, as {@link Opening} does. */
  Body {
    Objects.requireNonNull(type, "type");
    Objects.requireNonNull(payload, "payload");
  }
}
