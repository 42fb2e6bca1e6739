package io.countersign.client.internal.openpgp;

import io.countersign.client.ClientException;
import io.countersign.client.FormatException;
import io.countersign.client.internal.RingAccess;
import io.countersign.client.internal.SigningKey;
import io.countersign.client.internal.openpgp.KeptCopies.Kind;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.limits.FormatGroup;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Path;
import java.security.PublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.bouncycastle.bcpg.PacketTags;

/**
 * Fetches, checks and uploads the OpenPGP certificates of a ring's keys. The coordinator stores
 * them and is not trusted: a key's own signature proves its creation time, and so its fingerprint.
 * Of its answer, only two things count: what {@link CanonicalCertificate} rebuilds, and a {@link
 * SignedCopy}. A requester keeps a copy of each certificate that it has read, and gives it back to
 * a coordinator that has lost it.
 */
public record KeyCertificates(RingAccess access) {
  private static final int NOT_FOUND = 404;

  /** The code of the coordinator's answer for a key that has only an offer. */
  public static final String OFFERED = "offered";

  private record Body(Octets certificate) {}

  private record Fetched(Optional<Octets> certificate, boolean isOffered) {}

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
      throw lacksCertificate(key.name());
    }
    return new SigningKey(
        listed.name(),
        listed.publicKey(),
        listed.purposes(),
        placeOf(listed, certificate.get()).created(),
        listed.minisignId());
  }

  /** Returns the failure for an imported key whose fingerprint the ring does not know. */
  public static FormatException lacksCertificate(String key) {
    return new FormatException(
        "key %s was imported, and the ring lacks its OpenPGP certificate: give the published key to 'countersign key openpgp set %<s CERT'. If it has never been an OpenPGP key, see 'countersign key public --help'"
            .formatted(key));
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

  /** Returns a key's certificate in binary, without anything that the coordinator has added. */
  public Optional<Octets> get(String name) throws IOException, InterruptedException {
    return withOwnCopy(name, fetch(name).certificate());
  }

  /**
   * As {@link #get}, for a key that is to sign or be published.
   *
   * @throws FormatException if it has none because it waits to be bound as a subkey
   */
  public Optional<Octets> forUse(String name) throws IOException, InterruptedException {
    Fetched fetched = fetch(name);
    Optional<Octets> certificate = withOwnCopy(name, fetched.certificate());
    if (certificate.isEmpty() && fetched.isOffered()) {
      throw new FormatException(
          "key %s waits to be bound by its master key, so nobody could verify its signatures yet: give the meeting's result to 'countersign key openpgp adopt %<s RESULT'"
              .formatted(name));
    }
    return certificate;
  }

  /**
   * Tells the ring that a key waits to be bound as a subkey.
   *
   * @param primary the fingerprint of the key that is to bind it
   */
  public void noteOffer(String name, String primary) throws InterruptedException {
    var _ =
        access
            .coordinators()
            .post(path(name) + "-offer", Duration.ZERO, Map.of("primary", primary));
  }

  private Optional<Octets> withOwnCopy(String name, Optional<Octets> stored)
      throws IOException, InterruptedException {
    SigningKey key = access.key(name);
    Optional<Octets> own = selfSigned(key, stored);
    return own.isEmpty()
        ? own
        : Optional.of(
            completed(key, own.get(), stored, copies(key).read(Kind.WHOLE).stream().toList()));
  }

  /** Returns the self-signed packets of the coordinator's copy and of this requester's. */
  private Optional<Octets> selfSigned(SigningKey key, Optional<Octets> stored)
      throws IOException, InterruptedException {
    Optional<Octets> kept = copies(key).read(Kind.SELF_SIGNED);
    if (kept.isPresent() && !kept.equals(stored) && !isRebuilt(key, kept.get(), stored)) {
      if (proves(key, kept.get())) {
        try {
          return Optional.of(send(key, kept.get(), /* replace= */ false).selfSigned());
        } catch (ClientException | FormatException notTaken) {
          return Optional.of(
              checked(
                  key, stored.isEmpty() ? kept.get() : reconciled(key, kept.get(), stored.get())));
        }
      }
      if (stored.isEmpty()) {
        throw new FormatException(
            "this requester's copy of the OpenPGP certificate of key %s is damaged: run 'countersign key openpgp set %<s CERT'"
                .formatted(key.name()));
      }
    }
    return stored.isEmpty() ? stored : Optional.of(checked(key, stored.get()));
  }

  /**
   * Adds the packets that the key has not signed, from trusted copies only. It keeps the result,
   * and gives it to a ring that lacks some of it.
   *
   * @param trusted copies from this requester's user. The first one's bytes and order prevail
   */
  private Octets completed(
      SigningKey key, Octets selfSigned, Optional<Octets> stored, List<Octets> trusted)
      throws IOException, InterruptedException {
    Octets shared =
        stored.map(one -> withSignedCopy(access.ring(), key, selfSigned, one)).orElse(selfSigned);
    Octets whole = shared;
    for (Octets copy : trusted.reversed()) {
      whole = copy.equals(whole) ? whole : joined(key, copy, whole);
    }
    if (!whole.equals(selfSigned)) {
      copies(key).write(Kind.WHOLE, whole);
    } else if (!trusted.isEmpty()) {
      copies(key).delete(Kind.WHOLE);
    }
    if (!whole.equals(shared) && !joined(key, shared, whole).equals(shared)) {
      Optional<Octets> upload = SignedCopy.upload(access, holding(key, whole));
      try {
        if (upload.isPresent()) {
          var _ = post(key, upload.get(), /* replace= */ false);
        }
      } catch (ClientException notTaken) {
        // This requester has the packets, and offers them again at its next call.
      }
    }
    return whole;
  }

  private static Octets withSignedCopy(
      Ring ring, SigningKey key, Octets selfSigned, Octets stored) {
    return SignedCopy.in(ring, stored)
        .map(copy -> joined(key, Octets.of(copy.encoded()), selfSigned))
        .orElse(selfSigned);
  }

  /** Merges a copy into a certificate, unless it is damaged or gives the key another identity. */
  private static Octets joined(SigningKey key, Octets copy, Octets certificate) {
    try {
      OpenPgpCertificate known = holding(key, certificate);
      OpenPgpCertificate both = holding(key, copy).merge(known);
      return proved(both, key.publicKey())
              .map(OpenPgpCertificate.Key::created)
              .equals(proved(known, key.publicKey()).map(OpenPgpCertificate.Key::created))
          ? Octets.of(both.encoded())
          : certificate;
    } catch (FormatException unrelated) {
      return certificate;
    }
  }

  /**
   * Returns what counts of a coordinator's copy, without calling it.
   *
   * @throws FormatException unless the key has signed for its place in it
   */
  public static Octets rebuilt(Ring ring, SigningKey key, Octets stored) {
    return withSignedCopy(ring, key, canonical(key, stored), stored);
  }

  private static Octets canonical(SigningKey key, Octets file) {
    Octets certificate = CanonicalCertificate.of(holding(key, file));
    var _ = placeOf(key, certificate);
    return certificate;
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
    return copies(key)
        .read(Kind.SELF_SIGNED)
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
        ? Octets.of(theirs.merge(own).selfSigned())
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

  /** Counts the different primary keys in a file, including those of unknown versions. */
  public static long countIn(byte[] file) {
    return KeyPacket.split(file).stream()
        .filter(packet -> packet.tag() == PacketTags.PUBLIC_KEY)
        .distinct()
        .count();
  }

  public static byte[] armored(Octets certificate) throws IOException {
    return Armor.encode(certificate.toByteArray());
  }

  private Fetched fetch(String key) throws InterruptedException {
    try {
      return new Fetched(
          Optional.of(read(access.coordinators().get(path(key), Duration.ZERO))),
          /* isOffered= */ false);
    } catch (ClientException e) {
      if (e.status() == NOT_FOUND) {
        return new Fetched(Optional.empty(), e.code().equals(OFFERED));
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
    Sent sent = send(key, file, replace);
    List<Octets> trusted =
        replace
            ? List.of(file)
            : Stream.concat(Stream.of(file), copies(key).read(Kind.WHOLE).stream()).toList();
    return completed(key, sent.selfSigned(), Optional.of(sent.answer()), trusted);
  }

  /** The coordinator's unchecked answer to an upload, and the self-signed packets of both. */
  private record Sent(Octets answer, Octets selfSigned) {}

  /** Uploads the self-signed packets of a file. */
  private Sent send(SigningKey key, Octets file, boolean replace)
      throws IOException, InterruptedException {
    OpenPgpCertificate given = holding(key, file);
    Octets sent = Octets.of((replace ? given : withKept(key, given)).selfSigned());
    Octets answer = post(key, sent, replace);
    // The answer becomes the kept copy, so it may only add to what was sent.
    Octets both = Octets.of(holding(key, answer).merge(holding(key, sent)).selfSigned());
    return new Sent(answer, checked(key, proves(key, sent) ? reconciled(key, sent, both) : both));
  }

  private Octets post(SigningKey key, Octets certificate, boolean replace)
      throws InterruptedException {
    Map<String, Object> body = Map.of("certificate", certificate, "replace", replace);
    return read(access.coordinators().post(path(key.name()), Duration.ZERO, body));
  }

  /** Keeps a certificate for a key that is not in the ring yet. {@link #get} sends it later. */
  public static void keep(Path clientConf, PublicKey key, Octets certificate) throws IOException {
    var copies = new KeptCopies(Optional.of(clientConf.toAbsolutePath().resolveSibling("")), key);
    copies.write(Kind.WHOLE, certificate);
    copies.write(Kind.SELF_SIGNED, certificate);
  }

  /** Rebuilds the key's certificate from a file that may hold anything else, and keeps it. */
  private Octets checked(SigningKey key, Octets file) throws IOException {
    Octets certificate = canonical(key, file);
    copies(key).write(Kind.SELF_SIGNED, certificate);
    return certificate;
  }

  private KeptCopies copies(SigningKey key) {
    return new KeptCopies(access.directory(), key.publicKey());
  }

  private static String path(String key) {
    return "/v1/keys/" + key + "/openpgp";
  }

  private static Octets read(byte[] answer) {
    return Json.readIgnoringUnknown("api", answer, Body.class).certificate();
  }
}
