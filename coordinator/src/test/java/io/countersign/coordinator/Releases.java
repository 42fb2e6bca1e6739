package io.countersign.coordinator;

import io.countersign.coordinator.internal.event.ResolvedRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.List;
import java.util.function.Supplier;

/** Access to the verifying factory of {@link ReleasedSignature} for tests in other packages. */
public final class Releases {
  private Releases() {}

  public static ReleasedSignature verify(
      ResolvedRequest request, Octets signature, Supplier<ReleasedEvidence> evidence) {
    return ReleasedSignature.stored(request, signature, List.of(), evidence);
  }
}
