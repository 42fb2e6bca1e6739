package io.countersign.admin.internal.changes.party;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.deploy.local.CertificateFiles;
import io.countersign.deploy.local.internal.PartyKeys;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.manufacturer.ManufacturerChain;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A device on its own machine, before a ring lists it.
 *
 * @param beats its guard's address, or empty
 * @param server its message server's address, or empty
 */
public record JoiningDevice(
    Path home, String name, String address, String beats, String server, FirstToken token) {

  public Newcomer device() {
    return Newcomer.of(home, name);
  }

  /**
   * Generates the keys, unless they exist, and returns the encoded {@link DeviceRequest}.
   *
   * @param made the directory of a manufacturer's key and certificates
   */
  public Octets request(Optional<Path> made) throws IOException {
    return request(made, List.of());
  }

  /** Like {@link #request(Optional)}, with the other nodes of the device's site. */
  public Octets request(Optional<Path> made, List<Plan.Seat> others) throws IOException {
    Newcomer device = device();
    Optional<Newcomer> front =
        server.isEmpty()
            ? Optional.empty()
            : Optional.of(Newcomer.of(home, name + Ring.MESSAGE_SERVER_SUFFIX));
    List<String> chain = made.isPresent() ? chain(made.get(), device) : List.of();

    Instant now = Clock.systemUTC().instant();
    List<String> requests = new ArrayList<>();
    Optional<Path> identity = made.map(folder -> folder.resolve(name + ".pem"));
    requests.add(device.create(Role.DEVICE, address, beats, identity, token, now).strip());
    if (front.isPresent()) {
      requests.add(front.get().create(Role.MESSAGE_SERVER, server, "", now).strip());
    }
    for (Plan.Seat seat : others) {
      Newcomer other = Newcomer.of(home, seat.name());
      requests.add(
          other
              .create(seat.kind(), seat.address(), seat.door(), Optional.empty(), token, now)
              .strip());
    }
    return DeviceRequest.encode(requests, chain);
  }

  /** Reads the manufacturer's certificates, which must be those of the device's identity key. */
  private List<String> chain(Path made, Newcomer device) throws IOException {
    Path file = made.resolve(name + ".made.pem");
    List<String> chain = CertificateFiles.read(file).stream().map(Octets::hex).toList();
    Path key =
        device.exists() ? device.keys().resolve("identity.pem") : made.resolve(name + ".pem");
    try (IdentitySigner identity = PartyKeys.readIdentity(key)) {
      Octets hash = Octets.of(identity.publicKey().spki()).sha256();
      if (!ManufacturerChain.claims(chain.stream().limit(1).toList(), hash)) {
        throw new AdminException(
            Reason.LOCAL,
            "%s does not begin with the certificate of the key %s: %s"
                .formatted(
                    file,
                    key,
                    device.exists()
                        ? "if no ring lists that key yet, remove %s and the join request, and repeat this command"
                            .formatted(device.path())
                        : "get both files from the manufacturer"));
      }
    }
    return chain;
  }
}
