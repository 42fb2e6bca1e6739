package io.countersign.service.internal.ops;

import io.countersign.client.RequestStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The outcome of a call that did not fail. The arrays are not copied. */
@SuppressWarnings("ArrayRecordComponent") // Never compared, and too large to copy.
public sealed interface Result {
  /**
   * Output.
   *
   * @param jose true if the bytes are a compact JWE or JWS
   */
  record Data(byte[] bytes, boolean jose) implements Result {}

  /**
   * The outcome of a verification.
   *
   * @param payload the content of a valid JWS that came without separate data
   */
  record Verdict(boolean valid, byte @Nullable [] payload) implements Result {}

  /** A new key for the caller's own use, and its ciphertext. */
  record DataKey(byte[] key, byte[] wrapped) implements Result {}

  /** The results of a batch, in the order of its items. */
  record Batch(List<Result> items) implements Result {}

  /** A request that the ring has not yet signed. */
  record Pending(RequestStatus status) implements Result {}

  /** The output is in the stream. */
  record Written() implements Result {}
}
