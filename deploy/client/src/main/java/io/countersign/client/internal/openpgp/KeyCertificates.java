package io.countersign.client.internal.openpgp;

import io.countersign.client.ClientException;
import io.countersign.client.FormatException;
import io.countersign.client.internal.RingAccess;
import io.countersign.client.internal.SigningKey;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.limits.FormatGroup;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.PublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Fetches, checks and uploads the OpenPGP certificates of a ring's keys. The coordinator stores
 * them and is not trusted: a key's own signature proves its creation time, and so its fingerprint.
 * A certificate is returned only as {@link CanonicalCertificate} rebuilds it. A requester keeps a
 * copy of each certificate that it has read, and gives it back to a coordinator that has lost it.
 */
public record KeyCertificates(RingAccess access) {
  private static final int NOT_FOUND = 404;

  private record Body(Octets certificate) {}

  /**
   * Returns a key for signing in a format. For OpenPGP formats, it has its OpenPGP creation time.
   */
  public SigningKey forFormat(String key, String format) throws IOException, InterruptedException {
    return isOpenPgp(format) ? identity(key) : access.key(key);
  }

  /** Returns a key with its OpenPGP creation time. Only an imported key's is fetched. */
  public SigningKey identity(String key) throws IOException, InterruptedException {
    Ring.KeySet set = access.keySet(key);
    return dated(access.ring(), set, set.record().imported() ? get(key) : Optional.empty());
  }

  /**
   * As {@link #identity}, with a certificate that is not checked yet.
   *
   * @throws FormatException if the key needs one, and that is missing or does not prove it
   */
  public static SigningKey dated(Ring ring, Ring.KeySet key, Optional<Octets> certificate) {
    SigningKey listed = SigningKey.of(ring, key);
    if (!key.record().imported()
        || (certificate.isEmpty() && !Feature.SAFE_DEFAULTS.in(ring.formatVersion()))) {
      return listed;
    }
    if (certificate.isEmpty()) {
      throw new FormatException(
          "key %s was imported, and the ring lacks its OpenPGP certificate: give the published key to 'countersign key openpgp set %<s CERT'. If there never was one, make it with 'countersign key public %<s --as openpgp --user-id NAME'"
              .formatted(key.name()));
    }
    return new SigningKey(
        listed.name(),
        listed.publicKey(),
        listed.purposes(),
        placeOf(listed, certificate.get()).created(),
        listed.minisignId());
  }

  /**
   * Returns the first entry for this key material that the key itself has confirmed, by a
   * self-signature or a back-signature.
   */
  public static Optional<OpenPgpCertificate.Key> proved(
      OpenPgpCertificate certificate, PublicKey key) {
    return certificate.find(key).stream()
        .filter(one -> one.isPrimary() ? one.binding().isPresent() : one.signs())
        .findFirst();
  }

  /**
   * Returns the key's entry in a file of certificates.
   *
   * @throws FormatException unless the key itself has signed for that entry
   */
  public static OpenPgpCertificate.Key placeOf(SigningKey key, Octets file) {
    return proved(holding(key, file), key.publicKey())
        .orElseThrow(() ->
            new FormatException(
                "key %s has not signed its OpenPGP certificate: run 'countersign key openpgp set %<s CERT --replace'"
                    .formatted(key.name())));
  }

  private static OpenPgpCertificate holding(SigningKey key, Octets file) {
    List<OpenPgpCertificate> found =
        OpenPgpCertificate.readAll(file.toByteArray()).stream()
            .filter(one -> !one.find(key.publicKey()).isEmpty())
            .toList();
    if (found.size() != 1) {
      throw new FormatException(
          "key %s is in %s of the file's OpenPGP certificates: export the one that it belongs to"
              .formatted(key.name(), found.isEmpty() ? "none" : "several"));
    }
    return found.get(0);
  }

  /** Returns a key's certificate in binary, with only what its own keys have signed. */
  public Optional<Octets> get(String name) throws IOException, InterruptedException {
    SigningKey key = access.key(name);
    Optional<Octets> stored = fetch(name);
    Optional<Octets> kept = kept(key);
    if (kept.isPresent() && !kept.equals(stored) && !isRebuilt(key, kept.get(), stored)) {
      if (proves(key, kept.get())) {
        try {
          return Optional.of(put(name, kept.get(), /* replace= */ false));
        } catch (ClientException | FormatException notTaken) {
          return Optional.of(
              checked(
                  key, stored.isEmpty() ? kept.get() : reconciled(key, kept.get(), stored.get())));
        }
      }
      if (stored.isEmpty()) {
        throw new FormatException(
            "this requester's copy of the OpenPGP certificate of key %s is damaged: run 'countersign key openpgp set %<s CERT'"
                .formatted(name));
      }
    }
    return stored.isEmpty() ? stored : Optional.of(checked(key, stored.get()));
  }

  /** Returns true if the kept copy is what {@link #checked} makes of the coordinator's. */
  private static boolean isRebuilt(SigningKey key, Octets kept, Optional<Octets> stored) {
    return stored
        .filter(one -> proves(key, one) && CanonicalCertificate.of(holding(key, one)).equals(kept))
        .isPresent();
  }

  private static boolean proves(SigningKey key, Octets file) {
    try {
      return proved(holding(key, file), key.publicKey()).isPresent();
    } catch (FormatException damaged) {
      return false;
    }
  }

  /** Adds this requester's copy, unless that gives the key another identity. */
  private OpenPgpCertificate withKept(SigningKey key, OpenPgpCertificate given) throws IOException {
    return kept(key)
        .filter(own -> proves(key, own) && given.find(placeOf(key, own).fingerprint()).isPresent())
        .map(own -> holding(key, own))
        .filter(own -> own.primary().fingerprint().equals(given.primary().fingerprint()))
        .map(own -> own.merge(given))
        .orElse(given);
  }

  /**
   * Merges this requester's copy with the coordinator's, so that a coordinator restored from an
   * older backup can neither drop a revocation nor change a fingerprint unnoticed.
   */
  private static Octets reconciled(SigningKey key, Octets kept, Octets stored) {
    OpenPgpCertificate.Key known = placeOf(key, kept);
    OpenPgpCertificate.Key offered = placeOf(key, stored);
    if (!known.created().equals(offered.created()) && !known.created().equals(key.created())) {
      throw new FormatException(
          "this requester knows key %s as OpenPGP key %s, and the coordinator as %s: give the published key to 'countersign key openpgp set %1$s CERT', with --replace if the coordinator is wrong"
              .formatted(key.name(), known.fingerprint(), offered.fingerprint()));
    }
    OpenPgpCertificate own = holding(key, kept);
    OpenPgpCertificate theirs = holding(key, stored);
    return known.created().equals(offered.created())
            && own.primary().fingerprint().equals(theirs.primary().fingerprint())
        ? Octets.of(theirs.merge(own).encoded())
        : stored;
  }

  /** As {@link #get}, for advice: empty if it cannot be had. */
  public Optional<Octets> ifAvailable(String name) throws InterruptedException {
    try {
      return get(name);
    } catch (IOException | ClientException | FormatException unavailable) {
      return Optional.empty();
    }
  }

  /**
   * Refuses a key whose signatures OpenPGP verifiers would reject.
   *
   * @param certificate the key's, if it has one
   */
  public static void requireInForce(SigningKey signer, Optional<Octets> certificate, Instant now) {
    Optional<OpenPgpCertificate.Key> key = certificate.map(file -> placeOf(signer, file));
    Optional<String> why =
        key.flatMap(one -> one.lapse(now))
            .or(() -> key.filter(one -> !one.signs()).map(one -> "is not for signing"));
    if (why.isPresent()) {
      throw new FormatException(
          "OpenPGP key %s %s, so verifiers would reject its signatures: use another key, or see 'countersign key openpgp --help'"
              .formatted(signer.name(), why.get()));
    }
    Instant start =
        certificate
            .map(file -> holding(signer, file).primary().created())
            .filter(signer.created()::isBefore)
            .orElse(signer.created());
    if (Postdating.isFuture(start, now)) {
      throw new FormatException(
          "OpenPGP key %s is dated %s, and verifiers reject its signatures until then: set this machine's clock if it is behind, or use another key"
              .formatted(signer.name(), start));
    }
  }

  /** Returns a warning if the key's certificate relies on SHA-1, which some verifiers reject. */
  public static Optional<String> warning(SigningKey key, Octets certificate) {
    return new Sha1Signatures(holding(key, certificate))
        .warnings(placeOf(key, certificate)).stream().findFirst();
  }

  public static boolean isOpenPgp(String format) {
    return FormatGroup.OPENPGP.formats().stream().anyMatch(format::equalsIgnoreCase);
  }

  public static byte[] armored(Octets certificate) throws IOException {
    return Armor.encode(certificate.toByteArray());
  }

  private Optional<Octets> fetch(String key) throws InterruptedException {
    try {
      return Optional.of(read(access.coordinators().get(path(key), Duration.ZERO)));
    } catch (ClientException e) {
      if (e.status() == NOT_FOUND) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /**
   * Merges a key's certificate into the ring's, and returns the result. Idempotent.
   *
   * @param file public keys, armored or binary
   * @param replace true to drop the ring's, which takes the right to use the admin key
   */
  public Octets put(String name, Octets file, boolean replace)
      throws IOException, InterruptedException {
    SigningKey key = access.key(name);
    OpenPgpCertificate given = holding(key, file);
    Octets sent = Octets.of((replace ? given : withKept(key, given)).encoded());
    Map<String, Object> body = Map.of("certificate", sent, "replace", replace);
    Octets answer = read(access.coordinators().post(path(name), Duration.ZERO, body));
    // The answer becomes the kept copy, so it may only add to what was sent.
    Octets both = Octets.of(holding(key, answer).merge(holding(key, sent)).encoded());
    return checked(key, proves(key, sent) ? reconciled(key, sent, both) : both);
  }

  /** Keeps a certificate for a key that is not in the ring yet. {@link #get} sends it later. */
  public static void keep(Path clientConf, PublicKey key, Octets certificate) throws IOException {
    write(file(clientConf.toAbsolutePath().resolveSibling(""), key), certificate);
  }

  /** Rebuilds the key's certificate from a file that may hold anything else, and keeps it. */
  private Octets checked(SigningKey key, Octets file) throws IOException {
    Octets certificate = CanonicalCertificate.of(holding(key, file));
    var _ = placeOf(key, certificate);
    Optional<Path> writable = access.directory().filter(Files::isWritable);
    if (writable.isPresent() && !kept(key).equals(Optional.of(certificate))) {
      write(file(writable.get(), key.publicKey()), certificate);
    }
    return certificate;
  }

  private Optional<Octets> kept(SigningKey key) throws IOException {
    Optional<Path> file =
        access.directory().map(own -> file(own, key.publicKey())).filter(Files::exists);
    return file.isEmpty()
        ? Optional.empty()
        : Optional.of(Octets.of(Files.readAllBytes(file.get())));
  }

  /**
   * Replaces a file atomically. The temporary file has a unique name, because several commands may
   * write at once.
   */
  private static void write(Path file, Octets certificate) throws IOException {
    Path temporary = Files.createTempFile(file.resolveSibling(""), "openpgp-", ".new");
    Files.write(temporary, certificate.toByteArray(), StandardOpenOption.SYNC);
    DurableFiles.move(temporary, file);
  }

  /** Returns the file in which a requester with this directory keeps a key's certificate. */
  public static Path file(Path directory, PublicKey key) {
    return directory.resolve("openpgp-" + Octets.of(key.getEncoded()).sha256().hex() + ".pgp");
  }

  private static String path(String key) {
    return "/v1/keys/" + key + "/openpgp";
  }

  private static Octets read(byte[] answer) {
    return Json.readIgnoringUnknown("api", answer, Body.class).certificate();
  }
}
