package io.countersign.coordinator.internal.ca;

import io.countersign.assessment.internal.facts.OpenPgpKeys;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.request.RequesterRights;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Remembers which of a ring's keys have been offered as subkeys to an OpenPGP primary key
 * elsewhere. An offer is open until the ring stores a certificate in which that primary key has
 * bound the key. {@code status} reports the open offers. Only one thread may write.
 */
public record OpenPgpOffers(OpenPgpStore certificates) {
  private static final String FOLDER = "offers";

  private record Stored(int v, String primary) {}

  /**
   * Notes that a key is offered, in place of any earlier offer of it.
   *
   * @param primary the fingerprint of the key that is to bind it
   * @throws EvidenceException if it is refused
   */
  public void put(Ring.KeySet key, String primary, String requester) throws IOException {
    if (!RequesterRights.hasKey(certificates.ring().policy(), requester, key.name())
        && !RequesterRights.hasKey(certificates.ring().policy(), requester, RingRecord.SWA)) {
      throw new EvidenceException(
          "request:rights",
          "an offer needs the right to use key %s: run it as a requester who has that"
              .formatted(key.name()));
    }
    if (!primary.matches("[0-9A-F]{40}")) {
      throw new EvidenceException(
          OpenPgpStore.CHECK, "a fingerprint is 40 hexadecimal digits in upper case");
    }
    certificates.storage().write(FOLDER, nameOf(key), Json.write(new Stored(1, primary)));
  }

  /** Forgets a key's offer, if it has one. */
  public void withdraw(Ring.KeySet key) throws IOException {
    certificates.storage().delete(FOLDER, nameOf(key));
  }

  /** Returns the fingerprint of the primary key for which a key waits, if it does. */
  public Optional<String> awaited(Ring.KeySet key) throws IOException {
    Optional<String> primary =
        certificates
            .storage()
            .read(FOLDER, nameOf(key))
            .map(json -> Json.read(OpenPgpStore.CHECK, json, Stored.class).primary());
    return primary.isEmpty()
            || primary.equals(certificates.get(key).map(OpenPgpStore.Entry::primary))
        ? Optional.empty()
        : primary;
  }

  /** Returns the keys that have a certificate, together with the offers that wait. */
  public OpenPgpKeys keys() throws IOException {
    List<OpenPgpKeys.Offer> waiting = new ArrayList<>();
    for (Ring.KeySet key : certificates.ring().keys()) {
      if (!key.deleted()) {
        awaited(key).ifPresent(primary -> waiting.add(new OpenPgpKeys.Offer(key.name(), primary)));
      }
    }
    return new OpenPgpKeys(certificates.keys().keys(), waiting);
  }

  private static String nameOf(Ring.KeySet key) {
    return OpenPgpStore.nameOf(key.verificationKey());
  }
}
