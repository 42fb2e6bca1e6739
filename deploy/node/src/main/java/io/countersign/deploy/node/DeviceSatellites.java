package io.countersign.deploy.node;

import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.internal.CommonConfig;
import io.countersign.deploy.config.internal.OwnKeys;
import io.countersign.deploy.guard.SatellitePort;
import io.countersign.device.SatelliteSetup;
import io.countersign.protocol.evidence.GuardPolicy;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.guard.SatelliteAsker;
import io.countersign.protocol.thresholdrsa.Octets;
import java.security.SecureRandom;

/** Assembles the components with which a device queries satellites. */
final class DeviceSatellites {
  private static final int NONCE = 16;

  private DeviceSatellites() {}

  /**
   * Creates a device's satellite client. It exists even in a ring without satellites, because a
   * later record may add one. The guard closes its secrets.
   *
   * @throws IllegalArgumentException if a satellite's address is invalid
   */
  static SatelliteSetup setup(CommonConfig config, OwnKeys keys) {
    Ring ring = keys.ring();

    SecureRandom random = new SecureRandom();
    SatelliteAsker asker =
        new SatelliteAsker(
            config.node(),
            ring.party(config.node()).orElseThrow().serial(),
            ring.genesis(),
            ring::revokes);

    try {
      ring.parties(Role.SATELLITE).forEach(party -> Endpoint.parse(party.address()));
      asker.follow(ring, keys.agreement());
    } catch (IllegalArgumentException | IllegalStateException failed) {
      asker.close();
      throw failed;
    }
    return new SatelliteSetup(
        ring.guard(config.node()).flatMap(GuardPolicy::asked),
        asker,
        new SatellitePort(ring),
        () -> {
          byte[] nonce = new byte[NONCE];
          random.nextBytes(nonce);
          return Octets.of(nonce);
        });
  }
}
