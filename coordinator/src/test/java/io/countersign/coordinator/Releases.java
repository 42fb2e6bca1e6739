package io.countersign.coordinator;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.function.Supplier;

/** Access to the verifying factory of {@link ReleasedSignature} for tests in other packages. */
public final class Releases {
  private Releases() {}

  public static ReleasedSignature verify(
      Ring.KeySet key,
      SigningRequest request,
      Octets signature,
      Supplier<ReleasedEvidence> evidence) {
    return ReleasedSignature.stored(key, request, signature, evidence);
  }
}
