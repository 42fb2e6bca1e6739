package io.countersign.admin.internal.signing.openpgp;

import io.countersign.admin.internal.file.OutputFile;
import io.countersign.client.FormatException;
import io.countersign.client.internal.Reply;
import io.countersign.client.internal.openpgp.Adoption;
import io.countersign.client.internal.openpgp.Expiry;
import io.countersign.client.internal.openpgp.KeyCertificates;
import io.countersign.client.internal.openpgp.OpenPgpCertificate;
import io.countersign.client.internal.openpgp.Postdating;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;

/**
 * Makes a ring key the signing subkey of an offline OpenPGP key, in the two steps of an {@link
 * Adoption}: writes a script for gpg, and then adds the back-signature to that script's output.
 */
public final class SubkeyAdoption {

  private final KeyRequests requests;

  private final String key;
  private final byte[] input;
  private final Adoption given;

  /** The ring's certificate of the key, if it has the same primary key. */
  private final Optional<OpenPgpCertificate> stored;

  public SubkeyAdoption(KeyRequests requests, String key, Path exported)
      throws IOException, InterruptedException {
    this.requests = requests;
    KeyCertificates certificates = new KeyCertificates(requests.session().access());
    this.key = requests.session().signingKey(key).name();

    this.input = CertificateFiles.read(exported);
    this.given = Adoption.of(input, certificates.identity(this.key));
    this.stored = CertificateFiles.stored(requests.session(), this.key, given.certificate());
  }

  /** Returns the subkey's fingerprint. */
  public String fingerprint() {
    return given.fingerprint();
  }

  /** Writes the script for the primary key's machine. Nobody is asked. */
  public void writeScript(Expiry expiry, OutputFile target) throws InterruptedException {
    // Refuse an older ring now, before the user goes to the offline machine.
    var _ = requests.algorithm(key);
    Instant now = Instant.now();
    target.write(Octets.of(given.script(expiry.after(now), now).getBytes(StandardCharsets.UTF_8)));
    say("the subkey's fingerprint is " + fingerprint());
    say(
        "where gpg has the secret key, run 'sh %s >bound.asc'. Then run 'countersign key openpgp adopt %s bound.asc -o FILE' here"
            .formatted(target, key));
    say("if the primary key is in another ring, use 'countersign key openpgp offer' instead");
  }

  /**
   * Writes the key to publish.
   *
   * @return the request for the back-signature; empty if an earlier one serves
   */
  public Optional<Reply> finish(OutputFile target) throws IOException, InterruptedException {
    Adoption whole =
        new Adoption(
            stored.map(given.certificate()::merge).orElse(given.certificate()), given.subkey());
    if (given.bound().isEmpty() || whole.bound().isEmpty()) {
      throw new FormatException(
          "key %s is no signing subkey in this file: give what the script prints. Without --output, this command writes the script"
              .formatted(key));
    }
    Optional<byte[]> known = whole.backSignature();
    if (known.isPresent()) {
      publish(whole.complete(known.get()), target);
      return Optional.empty();
    }
    Path pending = CertificateFiles.pending(target);
    return Optional.of(
        requests.backSignature(
            key,
            whole.certificate().primary().packet().getPublicKeyPacket(),
            pending,
            packet -> publish(whole.complete(packet), target)));
  }

  private void publish(OpenPgpCertificate result, OutputFile target)
      throws IOException, InterruptedException {
    CertificateFiles.publish(requests.session(), key, result, input, target);
    OpenPgpCertificate.Key subkey = result.find(fingerprint()).orElseThrow();
    Instant now = Instant.now();
    Instant bound = subkey.binding().orElseThrow().getCreationTime().toInstant();
    Optional<String> ofKey = Postdating.warning(key, subkey.created(), now);
    if (ofKey.isPresent()) {
      say(ofKey.get());
    } else if (bound.isAfter(now)) {
      say(
          "warning: the binding is dated %s, by the clock of the primary key's machine: verifiers may reject earlier signatures. Set the clock that is wrong, and sign with the subkey only after that time"
              .formatted(bound));
    }
    say(CertificateFiles.validity(subkey, now));
    say("do not publish gpg's own export, which lacks the back-signature");
  }

  private void say(String text) {
    requests.session().listener().progress(text);
  }
}
