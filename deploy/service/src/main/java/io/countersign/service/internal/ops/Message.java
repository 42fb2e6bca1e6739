package io.countersign.service.internal.ops;

import io.countersign.service.internal.policy.Mechanism;
import java.io.IOException;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/**
 * The bytes that a signature or MAC covers.
 *
 * @param header the encoded header of a JWS; null for unmanaged data, which is signed as it is
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
record Message(byte @Nullable [] header, Plaintext plaintext) {
  /** Returns the message for a call's output. */
  static Message of(Call call, Mechanism mechanism, String kid, Plaintext plaintext) {
    return new Message(
        call.outgoing().managed() ? Header.of(call, mechanism, kid).encode() : null, plaintext);
  }

  /** Passes on the bytes, and returns their number. */
  long feed(Sink.Target target) throws IOException {
    Sink sink = new Sink(target);
    if (header == null) {
      return plaintext.copyTo(sink);
    }
    sink.write(header);
    sink.write('.');
    try (OutputStream encoded = Compact.ENCODER.wrap(sink)) {
      plaintext.copyTo(encoded);
    }
    return sink.count();
  }

  /** Returns the output for a signature: a JWS if there is a header. Detached has no payload. */
  static Result.Data output(byte @Nullable [] header, byte[] payload, byte[] signature) {
    return header == null
        ? new Result.Data(signature, false)
        : new Result.Data(
            Compact.join(header, Compact.encode(payload), Compact.encode(signature)), true);
  }
}
