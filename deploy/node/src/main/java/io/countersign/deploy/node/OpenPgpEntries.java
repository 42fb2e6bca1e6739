package io.countersign.deploy.node;

import io.countersign.client.FormatException;
import io.countersign.client.internal.openpgp.KeyCertificates;
import io.countersign.client.internal.openpgp.OpenPgpCertificate;
import io.countersign.client.internal.openpgp.SignedCopy;
import io.countersign.coordinator.internal.ca.OpenPgpStore;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.thresholdrsa.Octets;
import java.security.PublicKey;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Parses an OpenPGP certificate into entries of the coordinator's {@link OpenPgpStore}, whose own
 * module has no OpenPGP parser.
 */
final class OpenPgpEntries implements OpenPgpStore.Reader {
  @Override
  public Map<String, OpenPgpStore.Entry> read(Octets copies) {
    try {
      List<OpenPgpCertificate> all = OpenPgpCertificate.readAll(copies.toByteArray());
      if (all.size() != 1) {
        throw new FormatException(
            "the key is under primary key %s already: to change that, run 'countersign key openpgp set' with --replace"
                .formatted(all.get(0).primary().fingerprint()));
      }
      return entries(all.get(0), SignedCopy.stored(all.get(0), copies));
    } catch (FormatException e) {
      throw new EvidenceException(OpenPgpStore.CHECK, String.valueOf(e.getMessage()));
    }
  }

  private static Map<String, OpenPgpStore.Entry> entries(
      OpenPgpCertificate certificate, Octets encoded) {
    Map<String, OpenPgpStore.Entry> entries = new HashMap<>();
    for (PublicKey material :
        certificate.keys().stream().flatMap(key -> key.material().stream()).toList()) {
      KeyCertificates.proved(certificate, material)
          .map(key ->
              new OpenPgpStore.Entry(
                  1,
                  encoded,
                  key.fingerprint(),
                  certificate.primary().fingerprint(),
                  key.created().getEpochSecond(),
                  key.expires().map(Instant::getEpochSecond).orElse(0L),
                  key.revocation().isPresent()))
          .ifPresent(entry -> entries.put(OpenPgpStore.nameOf(material), entry));
    }
    return entries;
  }
}
