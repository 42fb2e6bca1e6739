package io.countersign.admin.internal.changes;

import io.countersign.admin.internal.session.Session;
import io.countersign.client.ClientException;
import io.countersign.client.FormatException;
import io.countersign.client.internal.openpgp.KeyCertificates;
import io.countersign.deploy.keyfile.internal.OpenPgpIdentity;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Uploads the OpenPGP certificates of imported keys to the ring. A key needs its certificate to
 * keep its fingerprint.
 */
public final class ImportedCertificates {
  private ImportedCertificates() {}

  /**
   * Saves the certificates in the requester's directory, because the secret key file may be gone by
   * the time the import is approved.
   */
  public static void keep(RingFolder ring, List<OpenPgpIdentity> identities) throws IOException {
    for (OpenPgpIdentity one : identities) {
      if (ring.hasRequester()) {
        KeyCertificates.keep(ring.clientConfig(), one.key(), one.certificate());
      }
    }
  }

  /**
   * Uploads the saved certificates of these keys. A failure is only a warning, because the keys are
   * already in the ring.
   */
  public static void send(Session session, List<String> keys, Consumer<String> say)
      throws InterruptedException {
    for (String key : keys) {
      if (session
          .ring()
          .key(key)
          .filter(
              one -> one.record().imported() && one.record().purposes().contains(Purposes.DOCUMENT))
          .isEmpty()) {
        continue;
      }
      String minisignId = session.ring().key(key).orElseThrow().record().minisignId();
      if (minisignId != null) {
        say.accept("key " + key + " keeps its minisign key id " + minisignId);
        continue;
      }
      String advice =
          "if key %s is an OpenPGP key, it needs its certificate to keep its fingerprint: run 'countersign key openpgp set %s PUBLISHED-KEY'"
              .formatted(key, key);
      try {
        say.accept(
            !session.isByCard() && sent(session, key)
                ? "key " + key + " keeps its OpenPGP fingerprint"
                : advice);
      } catch (IOException | ClientException | FormatException e) {
        say.accept("warning: " + e.getMessage() + "; " + advice);
      }
    }
  }

  private static boolean sent(Session session, String key)
      throws IOException, InterruptedException {
    session.access().refresh();
    KeyCertificates certificates = new KeyCertificates(session.access());
    Optional<Octets> known = certificates.get(key);
    if (known.isPresent()) {
      var _ = certificates.put(key, known.get(), /* replace= */ false);
    }
    return known.isPresent();
  }
}
