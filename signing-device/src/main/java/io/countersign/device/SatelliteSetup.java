package io.countersign.device;

import io.countersign.protocol.evidence.SatellitePolicy;
import io.countersign.protocol.guard.SatelliteAsker;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The dependencies of a guard that polls satellites.
 *
 * <p>Secrets: the asker's keys; the guard closes the asker.
 *
 * @param policy the required satellite quorum; empty while none is required
 * @param asker encrypts queries and verifies answers
 * @param link transports them
 * @param nonces returns 16 fresh random bytes per call
 */
public record SatelliteSetup(
    Optional<SatellitePolicy> policy,
    SatelliteAsker asker,
    SatelliteLink link,
    Supplier<Octets> nonces) {
  @Override
  public String toString() {
    return "SatelliteSetup[" + policy + ", redacted]";
  }
}
