package io.countersign.admin.internal.session;

import io.countersign.client.internal.CoordinatorConnection;
import io.countersign.client.internal.Patience;
import io.countersign.deploy.client.internal.CoordinatorAddresses;
import io.countersign.deploy.config.internal.ConnectionFile;
import io.countersign.deploy.tls.CardTls;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Clock;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Holds a CI job's connections to the coordinators. At first they trust the TLS keys in the job's
 * connection file. Once the ring's configuration is verified and pins the same key, a connection is
 * reused, which saves a TLS handshake.
 */
final class JobLinks {
  private final ConnectionFile file;
  private final Patience patience;
  private final Map<ConnectionFile.Coordinator, CoordinatorConnection> links =
      new LinkedHashMap<>();
  private volatile Optional<Ring> verified = Optional.empty();

  JobLinks(ConnectionFile file, Patience patience) {
    this.patience = patience;
    this.file = file;
    for (ConnectionFile.Coordinator one : file.coordinators()) {
      links.put(
          one,
          new CoordinatorConnection(
              one.name(),
              one.api().toString(),
              CardTls.pinnedUntil(one.tlsKey(), () -> verified, one.name(), Clock.systemUTC())));
    }
  }

  /** Returns the wait of the job's command. */
  Patience patience() {
    return patience;
  }

  /** Returns the connections that trust the file, for calls before the records are verified. */
  List<CoordinatorConnection> byFile() {
    return List.copyOf(links.values());
  }

  /** Returns connections to the coordinators of the verified records, or else of the file. */
  List<CoordinatorConnection> current() {
    return verified
        .map(ring ->
            CoordinatorAddresses.of(ring, file).current().stream()
                .map(one -> byRing(ring, one.name(), one.api().toString()))
                .toList())
        .orElseGet(this::byFile);
  }

  /** Returns a connection that trusts only what the ring pins. */
  CoordinatorConnection byRing(Ring ring, String name, String address) {
    verified = Optional.of(ring);
    for (var link : links.entrySet()) {
      ConnectionFile.Coordinator one = link.getKey();
      if (one.name().equals(name) && one.api().toString().equals(address) && pins(ring, one)) {
        return link.getValue();
      }
    }
    return new CoordinatorConnection(
        name, address, CardTls.pinnedBy(ring, name, Clock.systemUTC()));
  }

  private static boolean pins(Ring ring, ConnectionFile.Coordinator one) {
    return ring.party(one.name())
        .filter(party -> party.role() == Role.COORDINATOR && !party.revoked())
        .map(party -> Octets.of(party.tls().getPublicKey().getEncoded()).sha256())
        .equals(Optional.of(one.tlsKey()));
  }
}
