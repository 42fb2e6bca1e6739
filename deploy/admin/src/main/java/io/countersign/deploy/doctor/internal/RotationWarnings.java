package io.countersign.deploy.doctor.internal;

import io.countersign.protocol.evidence.Services;
import io.countersign.protocol.internal.unwrap.DomainRoots;
import java.util.List;

/** The warnings of {@code status} and {@code doctor} about root keys that are being rotated. */
public final class RotationWarnings {
  private RotationWarnings() {}

  public static List<String> of(Services services) {
    return services.domains().stream()
        .filter(one -> DomainRoots.minVersion(services, one) < DomainRoots.version(services, one))
        .map(
            one ->
                "the rotation of the root key of domain %1$s is unfinished, so the earlier key still counts: unseal its services, back them up, and run 'countersign service key rotate-root --finish --domain %1$s'"
                    .formatted(one.name()))
        .toList();
  }
}
