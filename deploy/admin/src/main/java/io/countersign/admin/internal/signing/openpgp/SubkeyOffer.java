package io.countersign.admin.internal.signing.openpgp;

import com.typesafe.config.ConfigUtil;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.session.SigningSession;
import io.countersign.admin.internal.signing.JobSigning;
import io.countersign.assessment.internal.facts.OpenPgpKeys;
import io.countersign.client.FormatException;
import io.countersign.client.internal.Reply;
import io.countersign.client.internal.SigningKey;
import io.countersign.client.internal.openpgp.Adoption;
import io.countersign.client.internal.openpgp.KeyCertificates;
import io.countersign.client.internal.openpgp.OpenPgpCertificate;
import io.countersign.client.internal.openpgp.OpenPgpKey;
import io.countersign.client.internal.openpgp.OutsideBackSignature;
import io.countersign.client.internal.openpgp.OutsideSubkey;
import io.countersign.client.internal.openpgp.Postdating;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.SafeText;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.bouncycastle.openpgp.PGPPublicKey;

/**
 * Writes the <em>offer</em> of {@code key openpgp offer}: the file that the owner of an OpenPGP
 * primary key needs to bind somebody else's key as a subkey. It has the public key and, for a
 * signing key, the back-signature by which that key accepts the primary key. It holds no secret.
 */
public final class SubkeyOffer {
  private static final int MAX_OFFER_BYTES = 16 * 1024;

  private final byte[] publishedKey;
  private final PGPPublicKey primary;
  private final String primaryFingerprint;
  private final OutputFile target;
  private final Consumer<String> progress;
  private String fingerprint = "";

  /**
   * @param published the file with the primary key
   */
  public SubkeyOffer(Path published, OutputFile target, Consumer<String> progress)
      throws IOException {
    this.publishedKey = CertificateFiles.read(published);
    OpenPgpCertificate.Key key = master(published, publishedKey);
    this.primary = key.packet();
    this.primaryFingerprint = key.fingerprint();
    this.target = target;
    this.progress = progress;
  }

  /**
   * Reads the primary key that is to bind a subkey. It may have expired, because its meeting can
   * extend it.
   *
   * @throws FormatException unless the file has one key, which is not revoked
   */
  public static OpenPgpCertificate.Key master(Path file) throws IOException {
    return master(file, CertificateFiles.read(file));
  }

  private static OpenPgpCertificate.Key master(Path file, byte[] content) {
    OpenPgpCertificate.Key key = OpenPgpCertificate.readOne(content).primary();
    if (key.binding().isEmpty()) {
      throw new FormatException(
          "the key in %s has no valid self-signature: give the published master key"
              .formatted(file));
    }
    if (key.revocation().isPresent()) {
      throw new FormatException(
          "the key in %s is revoked, so no subkey of it would be valid: give another"
              .formatted(file));
    }
    return key;
  }

  /** Returns the fingerprint of the key that was offered. */
  public String fingerprint() {
    return fingerprint;
  }

  /** Offers a key that gpg has. */
  public void ofGpgKey(String gpgFingerprint) throws IOException, InterruptedException {
    if (gpgFingerprint.equals(primaryFingerprint)) {
      throw new FormatException("that is the primary key itself: name the key that it is to bind");
    }
    target.requireReplaceable(content -> false);
    byte[] exported = LocalGpg.export(gpgFingerprint);
    OutsideSubkey subkey = OutsideSubkey.read(exported, gpgFingerprint, primary);
    announce(gpgFingerprint, subkey.packet().getCreationTime().toInstant());
    write(
        exported,
        subkey.signs()
            ? LocalGpg.sign(gpgFingerprint, new OutsideBackSignature(primary, subkey.packet()))
            : new byte[0]);
    progress.accept(gpgAdvice("the file that 'bind' writes", primaryFingerprint, subkey));
  }

  /**
   * Offers a key of this ring, and tells the ring that it waits.
   *
   * @return the request for the back-signature; empty if the output is this offer already
   */
  public Optional<Reply> ofRingKey(KeyRequests requests, String name)
      throws IOException, InterruptedException {
    KeyCertificates certificates = new KeyCertificates(requests.session().access());
    SigningKey key = certificates.identity(requests.session().signingKey(name).name());
    announce(Adoption.of(publishedKey, key).fingerprint(), key.created());
    KeyRequests.Sink finish =
        backSignature -> {
          certificates.noteOffer(key.name(), primaryFingerprint);
          write(OpenPgpKey.of(key).packet().getEncoded(), backSignature);
          progress.accept(adoptionAdvice(key.name()));
        };
    Optional<byte[]> earlier = earlierBackSignature();
    if (earlier.isPresent()) {
      finish.accept(earlier.get());
      return Optional.empty();
    }
    return Optional.of(
        requests.backSignature(
            key.name(), primary.getPublicKeyPacket(), CertificateFiles.pending(target), finish));
  }

  /** Returns the back-signature in the output, if an earlier run has written this offer there. */
  private Optional<byte[]> earlierBackSignature() throws IOException {
    Optional<Octets> content = target.content(MAX_OFFER_BYTES);
    if (content.isEmpty() || JobSigning.isPending(target)) {
      return Optional.empty();
    }
    try {
      return OutsideSubkey.read(content.get().toByteArray(), fingerprint, primary)
          .backSignature()
          .map(Octets::toByteArray);
    } catch (FormatException anotherFile) {
      return Optional.empty();
    }
  }

  /** Returns the fingerprint of the master key for which a key's offer waits, if one does. */
  public static Optional<String> awaited(SigningSession session, String key)
      throws InterruptedException {
    return Json.readIgnoringUnknown(
            "api",
            session.access().coordinators().get("/v1/openpgp", Duration.ZERO),
            OpenPgpKeys.class)
        .offers()
        .stream()
        .filter(offer -> offer.name().equals(key))
        .map(offer -> SafeText.line(offer.primary()))
        .findFirst();
  }

  /** Returns the steps that remain while a key's offer waits, as sentences. */
  public static List<String> leftToDo(SigningSession session, String key, Path file)
      throws IOException, InterruptedException {
    Optional<String> master = awaited(session, key);
    if (master.isEmpty()) {
      return List.of();
    }
    String subkey =
        OpenPgpKey.of(new KeyCertificates(session.access()).identity(key)).fingerprint();
    return List.of(
        "Take %s to the meeting of master key %s, whose agenda needs: %s"
            .formatted(file, master.get(), agendaEntry(subkey, file)),
        "A" + adoptionAdvice(key).substring(1));
  }

  private static String agendaEntry(String subkey, Path file) {
    return "bind = [ { subkey = \"%s\", from = %s, expires = 400d } ]"
        .formatted(subkey, ConfigUtil.quoteString(String.valueOf(file.getFileName())));
  }

  private static String adoptionAdvice(String key) {
    return "afterwards, give the meeting's minutes or its key to publish to: countersign key openpgp adopt %s RESULT"
        .formatted(key);
  }

  private void announce(String offered, Instant created) {
    fingerprint = offered;
    progress.accept("offering key %s as a subkey of %s".formatted(offered, primaryFingerprint));
    Instant now = Instant.now();
    Postdating.warning(offered, created, now)
        .or(() -> Postdating.warning(primary, now))
        .ifPresent(progress);
  }

  private void write(byte[] exported, byte[] backSignature)
      throws IOException, InterruptedException {
    target.write(OutsideSubkey.offer(exported, backSignature));
    progress.accept(
        "where the primary key is, run 'countersign key openpgp bind FILE %s --from %s -o NEW', or put this on its meeting's agenda: %s"
            .formatted(fingerprint, target, agendaEntry(fingerprint, Path.of(target.toString()))));
  }

  /** Returns the instructions that make gpg use its key as the new subkey. */
  static String gpgAdvice(String file, String primary, OutsideSubkey subkey) {
    return "where gpg has the secret key, run 'gpg --import' on %s%s. Do not delete the key that it came from, which shares that secret"
        .formatted(
            file, subkey.signs() ? ", and then sign with 'gpg --local-user " + primary + "'" : "");
  }
}
