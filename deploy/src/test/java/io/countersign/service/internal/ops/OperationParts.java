package io.countersign.service.internal.ops;

import io.countersign.deploy.fuzz.Scene;
import io.countersign.service.internal.keys.KeyServer;

/** Gives fuzz targets the service's operations. */
public final class OperationParts {
  private OperationParts() {}

  /** Returns operations for policies without ring keys. */
  @SuppressWarnings("NullAway") // No call asks the ring.
  public static Operations operations(KeyServer keys) {
    return new Operations(
        keys, new RingSignatures((Requester) null, keys.rows("tickets"), Scene.CLOCK));
  }
}
