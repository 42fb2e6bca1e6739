package io.countersign.admin.internal.signing.openpgp;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.session.SigningSession;
import io.countersign.admin.internal.signing.JobSigning;
import io.countersign.client.ClientException;
import io.countersign.client.FormatException;
import io.countersign.client.internal.openpgp.KeyCertificates;
import io.countersign.client.internal.openpgp.OpenPgpCertificate;
import io.countersign.client.internal.openpgp.RpmKeyFile;
import io.countersign.client.internal.openpgp.Sha1Signatures;
import io.countersign.deploy.config.internal.TextFile;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;

/** Reads, writes and uploads the certificates of the {@code key openpgp} commands. */
public final class CertificateFiles {
  private static final int MAX_BYTES = 16 * 1024 * 1024;

  private CertificateFiles() {}

  public static byte[] read(Path file) throws IOException {
    byte[] bytes = TextFile.bytes(file, MAX_BYTES);
    if (bytes.length > MAX_BYTES) {
      throw new FormatException(file + " is larger than 16 MiB: export only the key to change");
    }
    return bytes;
  }

  /** Returns the ring's certificate of a key, and warns instead if it has another primary key. */
  static Optional<OpenPgpCertificate> stored(
      SigningSession session, String key, OpenPgpCertificate given)
      throws IOException, InterruptedException {
    Optional<OpenPgpCertificate> found =
        new KeyCertificates(session.access())
            .get(key)
            .map(one -> OpenPgpCertificate.readAll(one.toByteArray()).get(0));
    Optional<String> other =
        found
            .map(one -> one.primary().fingerprint())
            .filter(one -> !one.equals(given.primary().fingerprint()));
    other.ifPresent(one ->
        session
            .listener()
            .progress(
                "warning: in the ring, key %s belongs to another OpenPGP key, %s"
                    .formatted(key, one)));
    return other.isPresent() ? Optional.empty() : found;
  }

  /** Checks the output before anybody is asked, and returns the file that keeps the request. */
  static Path pending(OutputFile target) {
    target.requireReplaceable(content -> false);
    return JobSigning.pendingFile(target)
        .orElseThrow(() ->
            new FormatException(
                "the request is kept beside the result: name a file with --output"));
  }

  static Octets armored(OpenPgpCertificate certificate) throws IOException {
    return Octets.of(KeyCertificates.armored(Octets.of(certificate.encoded())));
  }

  /**
   * Writes the changed certificate, and then uploads it. The file comes first, because the ring may
   * refuse the upload.
   *
   * @param input the file that the change started from
   */
  static void publish(
      SigningSession session,
      String key,
      OpenPgpCertificate result,
      byte[] input,
      OutputFile target)
      throws IOException, InterruptedException {
    OpenPgpCertificate whole =
        OpenPgpCertificate.readAll(input).stream()
            .filter(one -> one.primary().fingerprint().equals(result.primary().fingerprint()))
            .findFirst()
            .map(given -> given.merge(result))
            .orElse(result);
    target.write(armored(whole));
    try {
      new KeyCertificates(session.access())
          .put(key, Octets.of(whole.encoded()), /* replace= */ false);
    } catch (ClientException | FormatException e) {
      throw new AdminException(
          Reason.REFUSED,
          "%s is complete, but the ring has not stored it (%s): run 'countersign key openpgp set %s %1$s', with --replace if it has another certificate"
              .formatted(target, e.getMessage(), key));
    }
    session
        .listener()
        .progress("publish " + target + ": users see the change only once they have that file");
    session.listener().progress(new RpmKeyFile(result).advice(key));
    new Sha1Signatures(result).warnings().forEach(session.listener()::progress);
  }

  public static String validity(OpenPgpCertificate.Key key, Instant now) {
    return "%s %s %s"
        .formatted(
            key.isPrimary() ? "key" : "subkey",
            key.fingerprint(),
            key.lapse(now)
                .or(() -> key.expires().map(end -> "expires at " + end))
                .orElse("does not expire"));
  }
}
