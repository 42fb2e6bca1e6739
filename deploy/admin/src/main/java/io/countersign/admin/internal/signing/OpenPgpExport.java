package io.countersign.admin.internal.signing;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.session.Session;
import io.countersign.client.ClientException;
import io.countersign.client.SigningOptions;
import io.countersign.client.internal.PendingFile;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.Reply;
import io.countersign.client.internal.openpgp.KeyCertificates;
import io.countersign.client.internal.openpgp.KeyCertification;
import io.countersign.client.internal.openpgp.OpenPgpCertificate;
import io.countersign.client.internal.openpgp.OpenPgpKey;
import io.countersign.client.internal.openpgp.Postdating;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A key in OpenPGP's form, with the self-signature that the ring makes. */
public final class OpenPgpExport {
  private final Session session;
  private final KeyCertification certification;
  private final boolean isFirst;

  /**
   * @param neverPublished true if an imported key has never been an OpenPGP key, so that it has no
   *     fingerprint to keep
   */
  public OpenPgpExport(Session session, Ring.KeySet key, String userId, boolean neverPublished)
      throws IOException, InterruptedException {
    if (key.deleted()) {
      throw new AdminException(
          Reason.LOCAL,
          "key " + key.name() + " was deleted and cannot certify itself: use --as pem");
    }
    this.session = session;
    KeyCertificates certificates = new KeyCertificates(session.access());
    Optional<Octets> known =
        key.record().imported()
            ? certificates.get(key.name())
            : certificates.ifAvailable(key.name());
    if (key.record().imported() && known.isEmpty() && !neverPublished) {
      throw KeyCertificates.lacksCertificate(key.name());
    }
    if (known.filter(OpenPgpExport::saysMore).isPresent()) {
      throw new AdminException(
          Reason.LOCAL,
          "key %s has an OpenPGP certificate with an expiry, a subkey or a revocation, which a new one would lack: leave out --user-id to print it, or see 'countersign key openpgp add-user-id'"
              .formatted(key.name()));
    }
    // Only such a ring demands a certificate of an imported key.
    this.isFirst =
        key.record().imported()
            && known.isEmpty()
            && Feature.SAFE_DEFAULTS.in(session.ring().formatVersion());
    this.certification =
        new KeyCertification(
            known.isEmpty()
                ? session.access().key(key.name())
                : KeyCertificates.dated(session.ring(), key, known),
            algorithm(key),
            userId);
    // Approvers rebuild an Ed25519 key's first certification with the date in the ring's records.
    if (!certification.key().type().signsDigest()
        && !certification.key().created().equals(session.ring().added(key))) {
      throw new AdminException(
          Reason.LOCAL,
          "key %s came with its OpenPGP certificate: leave out --user-id to print it, or see 'countersign key openpgp add-user-id'"
              .formatted(key.name()));
    }
  }

  private static boolean saysMore(Octets certificate) {
    OpenPgpCertificate read = OpenPgpCertificate.readAll(certificate.toByteArray()).get(0);
    return read.hasRevokedUserId()
        || read.keys().stream()
            .anyMatch(one ->
                !one.isPrimary() || one.expires().isPresent() || one.revocation().isPresent());
  }

  /** Returns the PKCS#1 v1.5 algorithm with the shortest hash that the key allows. */
  public static SignatureAlgorithm algorithm(Ring.KeySet key) {
    return key.record().algorithms().values().stream()
        .flatMap(List::stream)
        .map(SignatureAlgorithm::fromLabel)
        .filter(algorithm -> !algorithm.isPss())
        .sorted()
        .findFirst()
        .orElseThrow(() ->
            new AdminException(
                Reason.LOCAL,
                "key %s signs only with PSS, which OpenPGP does not allow: use another key"
                    .formatted(key.name())));
  }

  public String fingerprint() {
    return OpenPgpKey.of(certification.key()).fingerprint();
  }

  /** The receiver of the finished key, in ASCII armor. */
  @FunctionalInterface
  public interface Sink {
    void accept(byte[] armored) throws InterruptedException;
  }

  /**
   * Submits or resumes the request, and waits.
   *
   * @param target the destination that the sink writes, beside which the request is kept
   */
  public Reply run(SigningOptions options, Duration wait, OutputFile target, Sink sink)
      throws IOException, InterruptedException {
    target.requireReplaceable(content -> certification.isExport(content.toByteArray()));
    Postdating.warning(certification.key().name(), certification.key().created(), Instant.now())
        .ifPresent(session.listener()::progress);
    JobSigning.Job job =
        new JobSigning.Job() {
          @Override
          public Map<String, String> subject() {
            return Map.of("OpenPGP key", fingerprint(), "--user-id", certification.userId());
          }

          @Override
          public Prepared prepare(Instant time) {
            return new Prepared(certification.toBeSigned());
          }

          @Override
          public void attach(Prepared prepared, Reply signed)
              throws IOException, InterruptedException {
            if (!prepared.toBeSigned().equals(certification.toBeSigned())) {
              throw new AdminException(
                  Reason.INTEGRITY,
                  "the .pending file is for another request: delete it to start again");
            }
            byte[] armored = certification.attach(signed.signature());
            store(Octets.of(armored));
            sink.accept(armored);
          }
        };
    return new JobSigning(session, options, wait)
        .run(certification.key().name(), Optional.of(pendingFile(target)), job);
  }

  /** A stream has no place beside it, so its request is kept in the requester's directory. */
  private Path pendingFile(OutputFile target) {
    String id = certification.toBeSigned().digest().hex().substring(0, 16);
    return JobSigning.pendingFile(target)
        .orElse(session.config().folder().resolve("openpgp-" + id + PendingFile.SUFFIX));
  }

  /** Makes the result the key's certificate, unless it has one. */
  private void store(Octets armored) throws IOException, InterruptedException {
    KeyCertificates certificates = new KeyCertificates(session.access());
    String key = certification.key().name();
    try {
      if (certificates.get(key).isEmpty()) {
        var _ = certificates.put(key, armored, /* replace= */ false);
      }
    } catch (ClientException notTaken) {
      if (isFirst) {
        throw notTaken;
      }
    }
  }
}
