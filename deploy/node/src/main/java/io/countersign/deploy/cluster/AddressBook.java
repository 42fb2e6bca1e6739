package io.countersign.deploy.cluster;

import akka.actor.Address;
import io.countersign.protocol.evidence.Ring;
import java.util.Map;
import java.util.Optional;

/** The cluster addresses of a ring's nodes, as of its current record. Not thread-safe. */
final class AddressBook {
  private final ClusterSettings settings;
  private final Ring ring;
  private long sequence = -1;
  private Map<String, Address> addresses = Map.of();

  AddressBook(ClusterSettings settings, Ring ring) {
    this.settings = settings;
    this.ring = ring;
  }

  /** Returns a party's address, or empty if it is not in the cluster. */
  Optional<Address> of(String party) {
    if (ring.sequence() != sequence) {
      Ring now = ring.snapshot();
      addresses = settings.addresses(now);
      sequence = now.sequence();
    }
    return Optional.ofNullable(addresses.get(party));
  }
}
