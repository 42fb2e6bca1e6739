package io.countersign.client.internal;

import io.countersign.client.ClientException;
import java.io.IOException;

/**
 * The stored copy from which a request is resumed: an entry of {@link PendingRequests}, or a {@link
 * PendingFile}.
 */
@FunctionalInterface
public interface StoredRequest {
  /** Removes the copy, once the result is safe or the request has failed for good. */
  void forget() throws IOException;

  /**
   * Leaves the request for a later run.
   *
   * @param signed true if only the delivery of the result failed
   */
  default void keep(boolean signed) {}

  /** Handles a failed submission, and returns the failure to throw. */
  default ClientException rejected(ClientException failure) throws IOException {
    return failure;
  }
}
