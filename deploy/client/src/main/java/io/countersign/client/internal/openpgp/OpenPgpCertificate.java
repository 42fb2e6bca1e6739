package io.countersign.client.internal.openpgp;

import io.countersign.client.FormatException;
import io.countersign.client.internal.format.DetachedSignatures;
import io.countersign.protocol.internal.text.Printable;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.spec.KeySpec;
import java.security.spec.RSAPublicKeySpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.bouncycastle.bcpg.PacketTags;
import org.bouncycastle.bcpg.PublicSubkeyPacket;
import org.bouncycastle.bcpg.SignatureSubpacketTags;
import org.bouncycastle.bcpg.UnknownBCPGKey;
import org.bouncycastle.bcpg.sig.KeyFlags;
import org.bouncycastle.bcpg.sig.RevocationReason;
import org.bouncycastle.bcpg.sig.RevocationReasonTags;
import org.bouncycastle.openpgp.PGPPublicKey;
import org.bouncycastle.openpgp.PGPSignature;

/**
 * A version 4 primary key of any algorithm, with what its verified self-signatures say. It also
 * keeps the packets that it cannot verify or read, so that a changed certificate loses nothing.
 */
public final class OpenPgpCertificate {
  /** Sorts user IDs as gpg chooses the primary one: by its mark, date, length and bytes. */
  private static final Comparator<UserId> PRIMARY_FIRST =
      Comparator.comparing(
              (UserId id) -> id.certification().getHashedSubPackets().isPrimaryUserID())
          .thenComparing(id -> id.certification().getCreationTime())
          .thenComparingInt(id -> id.raw().length())
          .thenComparing(id -> id.raw().toByteArray(), Arrays::compareUnsigned)
          .reversed();

  private final CertificateParts parts;
  private final List<UserId> userIds = new ArrayList<>();
  private final List<UserId> photos = new ArrayList<>();
  private final List<Key> keys = new ArrayList<>();

  /** The self-signatures that give the primary key its properties, by precedence. */
  private final List<PGPSignature> ranked;

  /** A user ID or a photo with its newest certification. The text is untrusted. */
  public record UserId(String text, Octets raw, PGPSignature certification) {
    /** Returns true if its certification has expired, which is how an owner lets it lapse. */
    boolean hasExpired(Instant now) {
      return !Signatures.end(certification).isAfter(now);
    }
  }

  /** A verified revocation. The reason is a code of RFC 9580, section 5.2.3.31. */
  public record Revocation(Instant time, int reason, String text) {
    private static Revocation of(PGPSignature signature) {
      Instant time = signature.getCreationTime().toInstant();
      RevocationReason given = signature.getHashedSubPackets().getRevocationReason();
      return given == null
          ? new Revocation(time, 0, "")
          : new Revocation(time, given.getRevocationReason(), given.getRevocationDescription());
    }

    /** Returns the reason and the text, printable. */
    public String words() {
      String why =
          switch (reason) {
            case RevocationReasonTags.KEY_SUPERSEDED -> "superseded";
            case RevocationReasonTags.KEY_COMPROMISED -> "compromised";
            case RevocationReasonTags.KEY_RETIRED -> "retired";
            default -> "no reason given";
          };
      return text.isEmpty() ? why : why + ": " + Printable.of(text);
    }
  }

  /**
   * The primary key or a subkey. A subkey expires and is revoked with its primary key too.
   *
   * @param binding its newest self-signature
   * @param signs true if its flags let it sign documents, and a subkey has its back-signature
   */
  public record Key(
      PGPPublicKey packet,
      Optional<PGPSignature> binding,
      boolean signs,
      Optional<Instant> expires,
      Optional<Revocation> revocation) {
    public String fingerprint() {
      return OpenPgpKey.text(Octets.of(packet.getFingerprint()));
    }

    public Instant created() {
      return packet.getCreationTime().toInstant();
    }

    public boolean isPrimary() {
      return !(packet.getPublicKeyPacket() instanceof PublicSubkeyPacket);
    }

    /** Returns its algorithm and size, such as {@code RSA-3072}. */
    public String algorithm() {
      return KeyAlgorithm.of(KeyPacket.of(packet).body()).name();
    }

    /** Returns the key if a ring could hold it under this fingerprint. */
    public Optional<PublicKey> material() {
      if (packet.getPublicKeyPacket().getKey() instanceof UnknownBCPGKey) {
        return Optional.empty();
      }
      try {
        KeySpec spec =
            OpenPgpKey.read(
                new KeyPacket(PacketTags.PUBLIC_KEY, KeyPacket.of(packet).body()).encoded());
        PublicKey key =
            KeyFactory.getInstance(spec instanceof RSAPublicKeySpec ? "RSA" : "Ed25519")
                .generatePublic(spec);
        return new OpenPgpKey(key, created()).fingerprint().equals(fingerprint())
            ? Optional.of(key)
            : Optional.empty();
      } catch (IOException | GeneralSecurityException | IllegalArgumentException other) {
        return Optional.empty();
      }
    }

    /** Returns why it is no longer valid, as words that follow its name. */
    public Optional<String> lapse(Instant now) {
      return revocation
          .map(one -> "was revoked at %s (%s)".formatted(one.time(), one.words()))
          .or(() -> expires.filter(end -> !end.isAfter(now)).map(end -> "expired at " + end));
    }
  }

  private OpenPgpCertificate(CertificateParts parts) {
    this.parts = parts;
    try {
      parts.signedParts(PacketTags.USER_ID).forEach(this::addUserId);
      parts.signedParts(PacketTags.USER_ATTRIBUTE).forEach(this::addUserId);
      ranked = rank();
      userIds.sort(
          Comparator.comparing((UserId id) -> !ranked.contains(id.certification()))
              .thenComparing(PRIMARY_FIRST));
      addPrimary();
      parts.signedParts(PacketTags.PUBLIC_SUBKEY).forEach(this::addSubkey);
    } catch (RuntimeException e) {
      // The library parses a subpacket only when it is asked for it.
      throw new FormatException(
          "a self-signature of the OpenPGP key is malformed: export it again");
    }
  }

  /**
   * Reads a binary keyring, or armored blocks. Copies of a key are merged, and a revocation
   * certificate anywhere in the file is applied.
   *
   * @throws FormatException if it is damaged, or holds a secret key or no key of version 4
   */
  public static List<OpenPgpCertificate> readAll(byte[] file) {
    List<KeyPacket> packets = KeyPacket.split(file);
    if (DetachedSignatures.text(file).contains("BEGIN PGP PRIVATE KEY")
        || packets.stream()
            .anyMatch(one ->
                one.tag() == PacketTags.SECRET_KEY || one.tag() == PacketTags.SECRET_SUBKEY)) {
      throw new FormatException("the file holds a secret key: give what 'gpg --export' writes");
    }
    List<CertificateParts> all = CertificateParts.of(packets);
    if (all.isEmpty()) {
      throw new FormatException(
          packets.stream().anyMatch(one -> one.tag() == PacketTags.PUBLIC_KEY)
              ? "the file holds no OpenPGP public key of version 4 with a known algorithm: use gpg or sq for other keys"
              : "the file holds no OpenPGP public key of version 4: give what 'gpg --export' writes");
    }
    return all.stream().map(OpenPgpCertificate::new).toList();
  }

  /** As {@link #readAll}, for a file that must hold one key. */
  public static OpenPgpCertificate readOne(byte[] file) {
    List<OpenPgpCertificate> all = readAll(file);
    if (all.size() > 1) {
      throw new FormatException(
          "the file has several keys, %s: export only one"
              .formatted(all.stream().map(one -> one.primary().fingerprint()).toList()));
    }
    return all.get(0);
  }

  /**
   * Adds a user ID or a photo if it was certified after its last revocation. Unlike a key, a
   * revoked user ID can come back.
   */
  private void addUserId(KeyPacket part) {
    Instant revoked =
        revocations(part).map(Revocation::time).max(Comparator.naturalOrder()).orElse(Instant.MIN);
    boolean isPhoto = part.tag() == PacketTags.USER_ATTRIBUTE;
    String text = isPhoto ? UserIdText.ofPhoto(part.body()) : UserIdText.of(part.body());
    parts
        .binding(part)
        .filter(one -> one.getCreationTime().toInstant().isAfter(revoked))
        .ifPresent(one -> (isPhoto ? photos : userIds).add(new UserId(text, part.body(), one)));
  }

  /**
   * Returns the self-signatures in the order in which gpg looks for a property of the primary key:
   * the direct one, and then those of user IDs and photos from the newest. It leaves out those that
   * had expired when the newest was made, so it needs no clock.
   */
  private List<PGPSignature> rank() {
    List<PGPSignature> all =
        Stream.concat(
                parts.binding(parts.first()).stream(),
                Stream.concat(userIds.stream(), photos.stream())
                    .map(UserId::certification)
                    .sorted(Comparator.comparing(PGPSignature::getCreationTime).reversed()))
            .toList();
    Instant newest =
        all.stream()
            .map(one -> one.getCreationTime().toInstant())
            .max(Comparator.naturalOrder())
            .orElse(Instant.MIN);
    return all.stream().filter(one -> Signatures.end(one).isAfter(newest)).toList();
  }

  private void addPrimary() {
    PGPPublicKey key = parts.first().key().orElseThrow();
    keys.add(
        new Key(
            key,
            ranked.stream()
                .filter(one -> photos.stream().map(UserId::certification).noneMatch(one::equals))
                .max(Comparator.comparing(PGPSignature::getCreationTime)),
            maySign(ranked),
            expiry(key, ranked),
            revocation(parts.first())));
  }

  private void addSubkey(KeyPacket part) {
    PGPPublicKey key = part.key().orElseThrow();
    parts
        .binding(part)
        .ifPresent(one ->
            keys.add(
                new Key(
                    key,
                    Optional.of(one),
                    primary().binding().isPresent()
                        && maySign(List.of(one))
                        && parts.isAgreed(part, one),
                    earlier(expiry(key, List.of(one)), primary().expires()),
                    revocation(part).or(primary()::revocation))));
  }

  /**
   * Returns the earliest revocation, preferring one for compromise, so that a thief cannot hide
   * that behind a milder reason.
   */
  private Optional<Revocation> revocation(KeyPacket part) {
    return revocations(part)
        .min(
            Comparator.comparing(
                    (Revocation one) -> one.reason() != RevocationReasonTags.KEY_COMPROMISED)
                .thenComparing(Revocation::time));
  }

  private Stream<Revocation> revocations(KeyPacket part) {
    return parts.signatures(part).stream().filter(SelfSignatures::isRevocation).map(Revocation::of);
  }

  /**
   * Returns true if the first signature with key flags allows signing. A self-signed key without
   * any flags predates them, and may sign.
   */
  private static boolean maySign(List<PGPSignature> ranked) {
    return ranked.stream()
        .map(PGPSignature::getHashedSubPackets)
        .filter(hashed -> hashed.hasSubpacket(SignatureSubpacketTags.KEY_FLAGS))
        .findFirst()
        .map(hashed -> (hashed.getKeyFlags() & KeyFlags.SIGN_DATA) != 0)
        .orElse(!ranked.isEmpty());
  }

  /** Returns the key's stated expiry, or the end of its last self-signature if that is earlier. */
  private static Optional<Instant> expiry(PGPPublicKey key, List<PGPSignature> ranked) {
    return earlier(
        statedExpiry(key, ranked),
        ranked.stream()
            .map(Signatures::end)
            .max(Comparator.naturalOrder())
            .filter(Instant.MAX::isAfter));
  }

  private static Optional<Instant> statedExpiry(PGPPublicKey key, List<PGPSignature> ranked) {
    return ranked.stream()
        .map(one -> one.getHashedSubPackets().getKeyExpirationTime())
        .filter(seconds -> seconds != 0)
        .findFirst()
        .map(key.getCreationTime().toInstant()::plusSeconds);
  }

  /** Returns the expiry that the primary key's self-signatures state, however long they last. */
  Optional<Instant> statedExpiry() {
    return statedExpiry(primary().packet(), ranked);
  }

  private static Optional<Instant> earlier(Optional<Instant> one, Optional<Instant> other) {
    return Stream.concat(one.stream(), other.stream()).min(Comparator.naturalOrder());
  }

  public Key primary() {
    return keys.get(0);
  }

  /** Returns the primary key, and then each subkey that it has bound. */
  public List<Key> keys() {
    return List.copyOf(keys);
  }

  /** Returns the keys with this material, which differ in their creation times. */
  public List<Key> find(PublicKey material) {
    return keys.stream()
        .filter(
            key -> new OpenPgpKey(material, key.created()).fingerprint().equals(key.fingerprint()))
        .toList();
  }

  public Optional<Key> find(String fingerprint) {
    return keys.stream().filter(key -> key.fingerprint().equalsIgnoreCase(fingerprint)).findFirst();
  }

  /** Returns those that are certified and not revoked, the primary one first. */
  public List<UserId> userIds() {
    return List.copyOf(userIds);
  }

  /** As {@link #userIds()}, without those that have expired. */
  public List<UserId> userIds(Instant now) {
    return userIds.stream().filter(one -> !one.hasExpired(now)).toList();
  }

  /** Returns the photos and other user attributes that are neither revoked nor expired. */
  public List<UserId> photos(Instant now) {
    return photos.stream().filter(one -> !one.hasExpired(now)).toList();
  }

  /**
   * Returns the one of {@link #userIds()} with exactly this text, which may have gpg's escapes.
   *
   * @throws FormatException if there is none
   */
  UserId userId(String text) {
    return UserIdText.readings(text).stream()
        .flatMap(raw -> userIds.stream().filter(one -> one.raw().equals(raw)))
        .findFirst()
        .orElseThrow(() ->
            new FormatException(
                "key %s has no such user ID, or has revoked it: give one in full, as 'gpg --show-keys' prints it"
                    .formatted(primary().fingerprint())));
  }

  /** Returns the verified signatures over a part, revocations included, from the oldest. */
  List<PGPSignature> signaturesOver(KeyPacket part) {
    return parts.signatures(part);
  }

  public boolean hasRevokedUserId() {
    return parts.signedParts(PacketTags.USER_ID).size() > userIds.size();
  }

  /**
   * Returns all that either copy holds, so an older one undoes nothing. This copy's packets keep
   * their bytes and their order.
   *
   * @throws FormatException if their primary keys differ
   */
  public OpenPgpCertificate merge(OpenPgpCertificate other) {
    return new OpenPgpCertificate(parts.union(other.parts));
  }

  /** As {@link CertificateParts#with}. */
  OpenPgpCertificate with(List<Map.Entry<KeyPacket, KeyPacket>> additions, boolean assumed) {
    return new OpenPgpCertificate(parts.with(additions, assumed));
  }

  /** Returns the packets to publish: all that were read, verified or not, except local ones. */
  public byte[] encoded() {
    return parts.encoded();
  }

  /** Returns only what the primary key has signed, without photos of over 32 KiB. */
  public byte[] selfSigned() {
    try {
      return parts.selfSigned();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
