package io.countersign.admin.internal.meeting;

import io.countersign.assessment.internal.facts.AuthorityFacts;
import io.countersign.client.FormatException;
import io.countersign.client.internal.SigningKey;
import io.countersign.client.internal.openpgp.KeyCertificates;
import io.countersign.client.internal.openpgp.OpenPgpCertificate;
import io.countersign.coordinator.internal.ca.AuthoritySurvey;
import io.countersign.coordinator.internal.ca.OpenPgpStore;
import io.countersign.coordinator.internal.ca.ReplicatedCaStorage;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reads the OpenPGP certificates, CA certificates and CRLs from the files of this laptop's
 * coordinator. It writes nothing, and works whether or not that coordinator runs.
 *
 * @param journal the coordinator's directory {@code journal}
 */
record StoredCertificates(Path journal, Ring ring) {
  /**
   * Returns a key's OpenPGP certificate in binary, checked as one from a running coordinator.
   *
   * @throws FormatException if it is damaged, or the key has not signed it
   */
  Optional<Octets> openPgp(Ring.KeySet key) throws IOException {
    OpenPgpStore.Log writesNothing = (any, certificate, requester) -> {};
    return new OpenPgpStore(ReplicatedCaStorage.filesIn(journal), ring, writesNothing)
        .get(key)
        .map(entry -> KeyCertificates.rebuilt(ring, SigningKey.of(ring, key), entry.certificate()));
  }

  private static OpenPgpCertificate read(Octets certificate) {
    return OpenPgpCertificate.readOne(certificate.toByteArray());
  }

  /**
   * Returns all end dates of the ring, the soonest first.
   *
   * @param warn takes a warning for each key whose files cannot be read
   */
  List<Expiry> expiries(Instant now, Consumer<String> warn) {
    List<Expiry> all = new ArrayList<>(Expiry.ofMembers(ring));
    for (Ring.KeySet key : livingKeys()) {
      try {
        if (AuthorityFacts.keys(ring).contains(key)
            && !AuthorityFacts.Terms.of(ring, key).isSshOnly()) {
          all.addAll(Expiry.ofAuthority(key.name(), AuthoritySurvey.storedIn(journal, ring, key)));
        }
        openPgp(key)
            .map(StoredCertificates::read)
            .ifPresent(one -> all.addAll(Expiry.ofOpenPgp(one, hasPrimary(one), now)));
      } catch (IOException | IllegalArgumentException | FormatException | EvidenceException e) {
        warn.accept(
            "warning: this laptop cannot tell when the certificates of key %s expire (%s). Ask another laptop, from which a meeting also repairs this one"
                .formatted(key.name(), Causes.of(e)));
      }
    }
    // A primary key and its subkey in the same ring have the same certificate.
    return all.stream().distinct().sorted(Comparator.comparing(Expiry::end)).toList();
  }

  private boolean hasPrimary(OpenPgpCertificate certificate) {
    return livingKeys().stream()
        .flatMap(key -> certificate.find(key.verificationKey()).stream())
        .anyMatch(OpenPgpCertificate.Key::isPrimary);
  }

  private List<Ring.KeySet> livingKeys() {
    return ring.keys().stream().filter(key -> !key.deleted()).toList();
  }
}
