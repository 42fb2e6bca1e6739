package io.countersign.admin.internal.signing.openpgp;

import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.session.SigningSession;
import io.countersign.client.FormatException;
import io.countersign.client.internal.openpgp.OpenPgpCertificate;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The OpenPGP certificate that a change starts from, whose primary key is in the ring.
 *
 * @param key the primary key's name in the ring
 * @param input the file that the user named
 * @param given the certificate in that file
 * @param current the same, merged with the ring's copy
 */
public record OwnCertificate(
    String key, Octets input, OpenPgpCertificate given, OpenPgpCertificate current) {

  /**
   * Reads the published key, and merges it with the ring's copy. A change that starts from an
   * outdated file must not undo a later expiry or miss a user ID.
   */
  public static OwnCertificate read(SigningSession session, Path published)
      throws IOException, InterruptedException {
    OwnCertificate file = read(session.ring(), published);
    OpenPgpCertificate current =
        CertificateFiles.stored(session, file.key, file.given)
            .map(file.given::merge)
            .orElse(file.given);
    return new OwnCertificate(file.key, file.input, file.given, current);
  }

  /** Reads the published key without asking the ring for its copy. */
  public static OwnCertificate read(Ring ring, Path published) throws IOException {
    byte[] input = CertificateFiles.read(published);
    List<OpenPgpCertificate> own =
        OpenPgpCertificate.readAll(input).stream()
            .filter(one -> holder(ring, one).isPresent())
            .toList();
    if (own.size() != 1) {
      throw new FormatException(
          own.isEmpty()
              ? "no primary key in %s is a key of this ring: make the change where that key is, with gpg, and then run 'countersign key openpgp adopt'"
                  .formatted(published)
              : "%s has several of this ring's keys, %s: export only one"
                  .formatted(
                      published, own.stream().map(one -> one.primary().fingerprint()).toList()));
    }
    OpenPgpCertificate given = own.getFirst();
    return new OwnCertificate(holder(ring, given).orElseThrow(), Octets.of(input), given, given);
  }

  private static Optional<String> holder(Ring ring, OpenPgpCertificate certificate) {
    return ring.keys().stream()
        .filter(key ->
            !key.deleted()
                && certificate.find(key.verificationKey()).stream()
                    .anyMatch(OpenPgpCertificate.Key::isPrimary))
        .map(Ring.KeySet::name)
        .findFirst();
  }

  /** Writes the changed certificate, gives it to the ring, and says when each of its keys ends. */
  public void publish(SigningSession session, OpenPgpCertificate changed, OutputFile target)
      throws IOException, InterruptedException {
    CertificateFiles.publish(session, key, changed, input.toByteArray(), target);
    // Extending the primary key extends no subkey, and no subkey outlasts it.
    Instant now = Instant.now();
    for (OpenPgpCertificate.Key one : changed.keys()) {
      session.listener().progress(CertificateFiles.validity(one, now));
    }
  }
}
