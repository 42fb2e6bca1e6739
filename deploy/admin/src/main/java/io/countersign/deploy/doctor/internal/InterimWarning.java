package io.countersign.deploy.doctor.internal;

import io.countersign.protocol.evidence.Ring;
import java.util.Optional;

/** The warning of {@code status} and {@code doctor} while the records list a lost coordinator. */
public final class InterimWarning {
  private InterimWarning() {}

  public static Optional<String> of(Ring ring) {
    return ring.interimCoordinator()
        .map(
            interim ->
                "%1$s is an interim coordinator, so resharings wait and evidence may not verify: run 'countersign node replace %1$s.join', and revoke any other lost coordinator"
                    .formatted(interim.party().name()));
  }
}
