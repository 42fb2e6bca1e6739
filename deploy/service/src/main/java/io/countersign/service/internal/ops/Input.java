package io.countersign.service.internal.ops;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The arguments of a call. The arrays are not copied.
 *
 * @param signature a detached JWS, or a raw signature or MAC; null if {@code data} is a whole JWS
 * @param size the number of random bytes wanted, or the size of a data key
 * @param timeout the time to wait for a signature of the ring
 * @param context the associated data of a ciphertext; empty for none
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared, and too large to copy.
public record Input(
    byte[] data, byte @Nullable [] signature, int size, Duration timeout, byte[] context) {
  public Input(byte[] data, byte @Nullable [] signature, int size, Duration timeout) {
    this(data, signature, size, timeout, new byte[0]);
  }

  public static Input of(byte[] data) {
    return new Input(data, null, 0, Duration.ZERO);
  }
}
