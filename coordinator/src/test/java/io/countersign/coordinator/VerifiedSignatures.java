package io.countersign.coordinator;

import io.countersign.coordinator.internal.event.ResolvedRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.List;
import java.util.function.Supplier;

/** Access to the verifying factory of {@link VerifiedSignature} for tests in other packages. */
public final class VerifiedSignatures {
  private VerifiedSignatures() {}

  public static VerifiedSignature verify(
      ResolvedRequest request, Octets signature, Supplier<JournalEvidence> evidence) {
    return VerifiedSignature.stored(request, signature, List.of(), evidence);
  }
}
