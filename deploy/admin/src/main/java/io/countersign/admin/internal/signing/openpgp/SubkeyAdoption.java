package io.countersign.admin.internal.signing.openpgp;

import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.minutes.MinutesFolder;
import io.countersign.admin.internal.session.SigningSession;
import io.countersign.client.FormatException;
import io.countersign.client.internal.Reply;
import io.countersign.client.internal.SigningKey;
import io.countersign.client.internal.openpgp.Adoption;
import io.countersign.client.internal.openpgp.Expiry;
import io.countersign.client.internal.openpgp.KeyCertificates;
import io.countersign.client.internal.openpgp.OpenPgpCertificate;
import io.countersign.client.internal.openpgp.OpenPgpKey;
import io.countersign.client.internal.openpgp.Postdating;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Makes a ring key the signing subkey of an offline OpenPGP key, the <em>master key</em>. It takes
 * in what the master key has signed: it adds the subkey's back-signature if that is missing, stores
 * the certificate in the ring, and updates the files that the team publishes. For a master key in
 * gpg, it first writes the script of an {@link Adoption}.
 */
public final class SubkeyAdoption {
  private final KeyRequests requests;
  private final SigningSession session;
  private final KeyCertificates certificates;
  private final KeyDirectory directory;
  private final String key;
  private final Path source;
  private final Adoption given;

  /** The certificate that the ring has for the key. */
  private final Optional<OpenPgpCertificate> stored;

  /** The fingerprint of the master key to which the key has been offered. */
  private final Optional<String> awaited;

  /**
   * @param source a file with the master key, or the minutes of its meeting
   * @param working the working directory
   */
  public SubkeyAdoption(KeyRequests requests, String key, Path source, Path working)
      throws IOException, InterruptedException {
    this.requests = requests;
    this.session = requests.session();
    this.certificates = new KeyCertificates(session.access());
    this.directory = KeyDirectory.find(working, session.ring().genesis());
    this.key = session.signingKey(key).name();
    this.source = source;
    SigningKey subkey = certificates.identity(this.key);
    this.given =
        Adoption.of(
            CertificateFiles.read(Files.isDirectory(source) ? fileIn(source, subkey) : source),
            subkey);
    this.stored =
        certificates.get(this.key).map(one -> OpenPgpCertificate.readOne(one.toByteArray()));
    this.awaited = SubkeyOffer.awaited(session, this.key);
  }

  /** Returns the key to publish in a meeting's minutes that has this subkey. */
  private static Path fileIn(Path minutes, SigningKey subkey) throws IOException {
    Path publish = new MinutesFolder(minutes).publish();
    List<Path> files = KeyDirectory.keyFilesIn(Files.isDirectory(publish) ? publish : minutes);
    String fingerprint = OpenPgpKey.of(subkey).fingerprint();
    List<Path> binding = new ArrayList<>();
    for (Path file : files) {
      if (KeyDirectory.read(file).stream()
          .anyMatch(one -> one.find(fingerprint).filter(found -> !found.isPrimary()).isPresent())) {
        binding.add(file);
      }
    }
    if (binding.size() > 1) {
      throw new FormatException(
          "several files have key %s as a subkey, %s: name one".formatted(subkey.name(), binding));
    }
    if (binding.isEmpty()) {
      throw new FormatException(
          files.isEmpty()
              ? "%s has no key to publish: give the minutes of the laptop that ran 'countersign key meeting sign'"
                  .formatted(minutes)
              : notBound(minutes, subkey));
    }
    return binding.get(0);
  }

  private static String notBound(Path source, SigningKey subkey) {
    return "key %s (%s) is no signing subkey in %s, so nothing was stored: give what the master key's meeting or the script for gpg has written"
        .formatted(subkey.name(), OpenPgpKey.of(subkey).fingerprint(), source);
  }

  /**
   * Returns true if the input is meant as the master key's answer: it binds the key, or the ring
   * expects that of it. Such input must not end in a script for gpg, which stores nothing.
   */
  public boolean isResult() {
    return given.bound().isPresent()
        || awaited.isPresent()
        || stored.filter(this::isSame).isPresent();
  }

  private boolean isSame(OpenPgpCertificate other) {
    return other.primary().fingerprint().equals(master());
  }

  private String master() {
    return given.certificate().primary().fingerprint();
  }

  /** Returns the key's file in the team's directory {@code keys}, and creates that directory. */
  public Path defaultOutput() throws IOException {
    requireBound();
    Path file = directory.fileOf(key);
    Files.createDirectories(file.toAbsolutePath().resolveSibling(""));
    return file;
  }

  /** Returns true if a file holds only what the result supersedes, so that it needs no --force. */
  public boolean supersedes(Path file) throws IOException {
    List<OpenPgpCertificate> old = KeyDirectory.read(file);
    return old.size() == 1 && (isSame(old.get(0)) || standsAlone(old.get(0)));
  }

  /** Returns true for the key's certificate of its own, which its place as a subkey replaces. */
  private boolean standsAlone(OpenPgpCertificate certificate) {
    return certificate.keys().size() == 1
        && certificate.primary().fingerprint().equals(fingerprint());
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
        "where gpg has the secret key, run 'sh %s >bound.asc'. Then run 'countersign key openpgp adopt %s bound.asc' here"
            .formatted(target, key));
    say("if the primary key is in another ring, use 'countersign key openpgp offer' instead");
  }

  /**
   * Stores the result in the ring, and writes the key to publish.
   *
   * @param replace true to leave another master key, or to drop a certificate that has subkeys
   * @return the request for the back-signature; empty if an earlier one serves
   */
  public Optional<Reply> finish(OutputFile target, boolean replace)
      throws IOException, InterruptedException {
    requireBound();
    if (!replace) {
      requireExpectedMaster();
    }
    OpenPgpCertificate merged = withStoredCopies();
    Adoption whole =
        new Adoption(
            target.isFile() ? KeyDirectory.mergedWith(Path.of(target.toString()), merged) : merged,
            given.subkey());
    if (whole.bound().isEmpty()) {
      throw new FormatException(notBound(source, given.subkey()));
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

  /**
   * Returns the input with what the ring has stored for each of its keys in there. gpg's export
   * lacks the back-signatures of the subkeys that were adopted earlier.
   */
  private OpenPgpCertificate withStoredCopies() throws IOException, InterruptedException {
    OpenPgpCertificate merged = given.certificate();
    for (Ring.KeySet one : session.ring().keys()) {
      if (!one.deleted() && !given.certificate().find(one.verificationKey()).isEmpty()) {
        merged =
            certificates
                .get(one.name())
                .map(copy -> OpenPgpCertificate.readOne(copy.toByteArray()))
                .filter(this::isSame)
                .map(merged::merge)
                .orElse(merged);
      }
    }
    return merged;
  }

  private void requireBound() {
    if (given.bound().isEmpty()) {
      throw new FormatException(notBound(source, given.subkey()));
    }
  }

  /** Refuses a master key other than the one that the key belongs to, or has been offered to. */
  private void requireExpectedMaster() {
    Optional<String> other =
        stored
            .filter(one -> !standsAlone(one))
            .map(one -> one.primary().fingerprint())
            .or(() -> awaited)
            .filter(one -> !one.equals(master()));
    if (other.isPresent()) {
      throw new FormatException(
          "key %s belongs to OpenPGP key %s, and this is %s, so nothing was stored: give the right file, or add --replace to drop what the ring has"
              .formatted(key, other.get(), master()));
    }
  }

  /** Stores the certificate before it writes any file, so that no file is ahead of the ring. */
  private void publish(OpenPgpCertificate result, OutputFile target)
      throws IOException, InterruptedException {
    Octets armored = CertificateFiles.armored(result);
    if (!target.content(armored.length() + 1).equals(Optional.of(armored))) {
      target.requireReplaceable(content -> false);
    }
    boolean changesMaster =
        stored.filter(one -> !isSame(one)).isPresent()
            || (stored.isEmpty() && awaited.filter(one -> !one.equals(master())).isPresent());
    var _ = certificates.put(key, Octets.of(result.encoded()), changesMaster);
    CertificateFiles.publish(session, key, result, result.encoded(), target);
    directory.update(key, result, this::say);
    adviseOnSuccessor(result);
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
    if (given.backSignature().isEmpty()) {
      say("do not publish gpg's own export, which lacks the back-signature");
    }
  }

  /**
   * Says how to sign with the ring's newest subkey, if the signing list still names an older one.
   * The team makes that change, because its users must have the new subkey first.
   */
  private void adviseOnSuccessor(OpenPgpCertificate result) throws IOException {
    Ring ring = session.ring();
    List<Ring.KeySet> subkeys =
        ring.keys().stream()
            .filter(one -> KeyCertificates.proved(result, one.verificationKey()).isPresent())
            .sorted(Comparator.comparing(ring::added))
            .toList();
    Ring.KeySet newest = subkeys.getLast();
    if (newest.deleted() || directory.lists(newest.name())) {
      return;
    }
    for (Ring.KeySet older : subkeys) {
      if (directory.lists(older.name())) {
        say(
            "%s still signs with key %s. Once your users have the new file, name %s there, and give it to your CI jobs with 'countersign member rights'"
                .formatted(
                    directory.project().resolve(KeyDirectory.LIST), older.name(), newest.name()));
      }
    }
  }

  private void say(String text) {
    requests.session().listener().progress(text);
  }
}
