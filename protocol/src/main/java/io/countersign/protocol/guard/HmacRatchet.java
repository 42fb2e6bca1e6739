package io.countersign.protocol.guard;

import io.countersign.protocol.engine.DerivedKey;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The HMAC ratchet behind sequence heartbeats. Each secret state yields a value that proves
 * knowledge of it, and a next state from which earlier values cannot be recovered.
 */
final class HmacRatchet {
  /** Positions per chain segment, which bounds the steps needed to verify one datagram. */
  static final int SEGMENT = 256;

  private static final byte[] BEGIN = "segment".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] VALUE = "value".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] NEXT = "next".getBytes(StandardCharsets.US_ASCII);

  private HmacRatchet() {}

  /** Derives the state at the start of a segment. The caller closes it. */
  static DerivedKey begin(DerivedKey key, long position) {
    return key.next(
        ByteBuffer.allocate(BEGIN.length + Long.BYTES).put(BEGIN).putLong(position).array());
  }

  /** Returns true if a segment starts at this position. */
  static boolean begins(long position) {
    return position % SEGMENT == 0;
  }

  /** Returns this state's HMAC of the given bytes. */
  static byte[] value(DerivedKey state, byte[] octets) {
    return state.hmac(
        ByteBuffer.allocate(VALUE.length + octets.length).put(VALUE).put(octets).array());
  }

  /** Derives the next state. The caller closes both states. */
  static DerivedKey next(DerivedKey state) {
    return state.next(NEXT);
  }

  /** Advances by some steps, closing each state that it passes. The caller closes the result. */
  static DerivedKey walk(DerivedKey state, long steps) {
    DerivedKey at = state;
    for (long i = 0; i < steps; i++) {
      try (DerivedKey past = at) {
        at = next(past);
      }
    }
    return at;
  }
}
