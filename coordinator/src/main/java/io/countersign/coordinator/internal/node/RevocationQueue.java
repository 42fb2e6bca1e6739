package io.countersign.coordinator.internal.node;

import io.countersign.coordinator.internal.delegation.DelegationBook;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.delegation.DelegationCertificate;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Tracks which devices have confirmed the revocations of delegations. A device that joins later
 * gets them too. Not thread-safe.
 */
final class RevocationQueue {
  private static final int PER_DEVICE_AND_ROUND = 16;

  private final Map<Octets, Entry> live = new LinkedHashMap<>();

  private record Entry(DelegationBook.Entry revoked, Set<String> confirmed) {}

  /** Adds the book's revocations that are new. */
  void add(DelegationBook book, Instant now) {
    for (DelegationBook.Entry entry : book.unexpired(now)) {
      if (!entry.revocation().isEmpty()) {
        live.putIfAbsent(Octets.ofHex(entry.id()), new Entry(entry, new HashSet<>()));
      }
    }
  }

  boolean isEmpty() {
    return live.isEmpty();
  }

  /** Notes a device's final answer. */
  void answered(Octets certificate, String device) {
    Entry entry = live.get(certificate);
    if (entry != null) {
      entry.confirmed().add(device);
    }
  }

  /** Returns the next few messages, for the devices that are ready. */
  List<SecureChannel.Send> round(Ring ring, Instant now, Predicate<String> ready) {
    live.values().removeIf(entry -> !isNeeded(entry.revoked().terms(), ring, now));
    List<SecureChannel.Send> sends = new ArrayList<>();
    for (Ring.Party device : ring.inForce(Role.DEVICE)) {
      live.entrySet().stream()
          .filter(one -> !one.getValue().confirmed().contains(device.name()))
          .filter(one -> ready.test(device.name()))
          .limit(PER_DEVICE_AND_ROUND)
          .map(
              one -> new DeviceProtocol.Revoke(one.getKey(), one.getValue().revoked().revocation()))
          .forEach(revoke -> sends.add(new SecureChannel.Send(device.name(), revoke)));
    }
    return sends;
  }

  /** Returns false once devices refuse the certificate anyway, and might reject its revocation. */
  private static boolean isNeeded(DelegationCertificate terms, Ring ring, Instant now) {
    try {
      terms.requireStanding(ring);
      return now.getEpochSecond() <= terms.until();
    } catch (EvidenceException e) {
      return false;
    }
  }
}
