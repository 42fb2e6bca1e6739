package io.countersign.client.internal.openpgp;

import io.countersign.client.FormatException;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.SigningKey;
import io.countersign.client.internal.openpgp.OpenPgpCertificate.UserId;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.bouncycastle.bcpg.PacketTags;
import org.bouncycastle.bcpg.SignatureSubpacket;
import org.bouncycastle.bcpg.SignatureSubpacketTags;
import org.bouncycastle.bcpg.sig.KeyFlags;
import org.bouncycastle.bcpg.sig.PrimaryUserID;
import org.bouncycastle.bcpg.sig.RevocationReason;
import org.bouncycastle.bcpg.sig.RevocationReasonTags;
import org.bouncycastle.bcpg.sig.SignatureExpirationTime;
import org.bouncycastle.openpgp.PGPPublicKey;
import org.bouncycastle.openpgp.PGPSignature;

/**
 * Builds the self-signatures that change an OpenPGP certificate, and adds them once the ring has
 * signed. Earlier self-signatures without SHA-1 stay, because some verifiers judge a signature by
 * what the certificate said at its time.
 */
public record CertificateEdits(
    OpenPgpCertificate certificate, SignatureAlgorithm algorithm, Instant now) {
  private static final int ENCRYPTS = KeyFlags.ENCRYPT_COMMS | KeyFlags.ENCRYPT_STORAGE;

  /**
   * The reason for revoking a key. Only after a compromise do all verifiers reject its earlier
   * signatures.
   */
  public enum Cause {
    SUPERSEDED(RevocationReasonTags.KEY_SUPERSEDED),
    RETIRED(RevocationReasonTags.KEY_RETIRED),
    COMPROMISED(RevocationReasonTags.KEY_COMPROMISED);

    private final byte code;

    Cause(byte code) {
      this.code = code;
    }
  }

  /**
   * A new signature, and its place in the certificate.
   *
   * @param part the packet that it follows: the key, or one of its user IDs or photos
   */
  public record Edit(
      String what,
      KeySignature signature,
      PGPPublicKey key,
      KeyPacket part,
      List<SignatureSubpacket> unhashed) {
    public ToBeSigned toBeSigned() {
      return signature.toBeSigned(what);
    }

    /** Returns true if a request has room for the bytes that its approvers must see. */
    public boolean canBeShown() {
      return signature.canBeShown();
    }

    /** Returns the bytes of the user ID or photo that it is about. */
    public Optional<Octets> userId() {
      return part.key().isPresent() ? Optional.empty() : Optional.of(part.body());
    }

    Edit at(Instant time) {
      return new Edit(what, signature.at(time), key, part, unhashed);
    }
  }

  /** Sets the expiry of the primary key or of a subkey. */
  public List<Edit> expire(OpenPgpCertificate.Key named, Expiry expiry) throws IOException {
    OpenPgpCertificate.Key key = own(named);
    requireUnrevoked(key);
    Optional<Instant> end = expiry.after(now);
    if (!key.isPrimary()) {
      PGPSignature old = key.binding().orElseThrow();
      List<SignatureSubpacket> back =
          Stream.of(old.getHashedSubPackets(), old.getUnhashedSubPackets())
              .flatMap(
                  area -> Stream.of(area.getSubpackets(SignatureSubpacketTags.EMBEDDED_SIGNATURE)))
              .toList();
      return rebind(key, end, back);
    }
    // Programs differ in which self-signature they take the expiry from.
    List<Edit> photos = new ArrayList<>();
    Instant earliest = now;
    for (UserId photo : certificate.photos(now)) {
      PGPSignature old = photo.certification();
      KeyPacket part = new KeyPacket(PacketTags.USER_ATTRIBUTE, photo.raw());
      Edit edit =
          successor("set the expiry", part, old, now, SelfSignatureFields.renewed(old, key, end));
      if (edit.canBeShown()) {
        photos.add(edit);
      } else if (old.getHashedSubPackets().getKeyExpirationTime() != 0) {
        // gpg takes the newest signature that states an expiry, so only a date can outrank this.
        if (end.isEmpty()) {
          throw new FormatException(
              "the key's photo states the old expiry, which gpg would keep, and is too large to show to approvers: give a distant date instead of 'never', such as 2100-01-01");
        }
        earliest = Collections.max(List.of(earliest, after(old)));
      }
    }
    List<Edit> all = restated("set the expiry", end, earliest, canBeEncryptedTo());
    Optional<PGPSignature> direct = direct();
    if (direct.isPresent()) {
      all.add(
          overKey(
              "set the expiry",
              PGPSignature.DIRECT_KEY,
              primary(),
              after(direct.get()),
              SelfSignatureFields.renewed(direct.get(), key, end),
              List.of()));
    }
    if (all.isEmpty()) {
      throw certificate.userIds().isEmpty()
          ? noSelfSignature()
          : new FormatException(
              "every user ID of the key has expired: bring one back with 'countersign key openpgp add-user-id'");
    }
    all.addAll(photos);
    return all;
  }

  /**
   * Signs each current user ID again. It marks the primary one, which would otherwise change with
   * the dates.
   *
   * @param encrypts true to add ciphers where none are stated
   */
  private List<Edit> restated(
      String what, Optional<Instant> end, Instant earliest, boolean encrypts) throws IOException {
    List<Edit> all = new ArrayList<>();
    for (UserId one : certificate.userIds(now)) {
      PGPSignature old = one.certification();
      List<SignatureSubpacket> fields =
          SelfSignatureFields.renewed(old, certificate.primary(), end);
      if (all.isEmpty()) {
        fields.add(new PrimaryUserID(false, true));
      }
      if (encrypts && SelfSignatureFields.lacksCiphers(one)) {
        fields.addAll(SelfSignatureFields.missingPreferences(old));
      }
      all.add(successor(what, userId(one.raw()), old, earliest, fields));
    }
    return all;
  }

  private boolean canBeEncryptedTo() {
    return certificate.keys().stream()
        .filter(key -> key.revocation().isEmpty())
        .flatMap(key -> key.binding().stream())
        .anyMatch(binding -> (binding.getHashedSubPackets().getKeyFlags() & ENCRYPTS) != 0);
  }

  /** Returns the unrevoked subkeys that are too large for this key's approvers to be shown. */
  public List<OpenPgpCertificate.Key> unmanageableSubkeys() {
    List<OpenPgpCertificate.Key> all = new ArrayList<>();
    try {
      for (OpenPgpCertificate.Key key : certificate.keys()) {
        if (key.revocation().isEmpty() && !revoke(key, Cause.COMPROMISED).getFirst().canBeShown()) {
          all.add(key);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return all;
  }

  /** Sets a subkey's expiry, and replaces its back-signature with this packet. */
  public List<Edit> expire(OpenPgpCertificate.Key subkey, Expiry expiry, byte[] back)
      throws IOException {
    OpenPgpCertificate.Key key = own(subkey);
    requireUnrevoked(key);
    return rebind(
        key, expiry.after(now), SelfSignatureFields.embedded(primary(), key.packet(), back));
  }

  private List<Edit> rebind(
      OpenPgpCertificate.Key subkey, Optional<Instant> end, List<SignatureSubpacket> back)
      throws IOException {
    PGPSignature old = subkey.binding().orElseThrow();
    return List.of(
        overKey(
            "set a subkey's expiry",
            PGPSignature.SUBKEY_BINDING,
            subkey.packet(),
            after(old),
            SelfSignatureFields.renewed(old, subkey, end),
            back));
  }

  /** Adds a user ID, with the expiry and the preferences that the key has. */
  public List<Edit> addUserId(String text) throws IOException {
    KeyCertification.requireUserId(text);
    OpenPgpCertificate.Key key = certificate.primary();
    requireUnrevoked(key);
    // The text may name, with gpg's escapes, a user ID that the key has or once had.
    List<KeyPacket> readings =
        UserIdText.readings(text).stream().map(CertificateEdits::userId).toList();
    KeyPacket part =
        readings.stream()
            .filter(one -> !certificate.signaturesOver(one).isEmpty())
            .findFirst()
            .orElse(readings.getFirst());
    List<UserId> current = certificate.userIds(now);
    if (current.stream().anyMatch(one -> one.raw().equals(part.body()))) {
      throw new FormatException("the key has that user ID already: give another");
    }
    PGPSignature model =
        Stream.concat(current.stream(), certificate.userIds().stream())
            .findFirst()
            .map(UserId::certification)
            .or(this::direct)
            .orElseThrow(CertificateEdits::noSelfSignature);
    List<Edit> all = new ArrayList<>();
    // A revoked user ID comes back only with a certification that is newer than the revocation.
    List<PGPSignature> earlier = certificate.signaturesOver(part);
    Instant time = after(earlier.isEmpty() ? model : earlier.getLast());
    Optional<Instant> end = certificate.statedExpiry();
    all.add(
        overUserId(
            "add a user ID",
            PGPSignature.POSITIVE_CERTIFICATION,
            part,
            time,
            SelfSignatureFields.renewed(model, key, end)));
    // Unless one is marked as primary, verifiers name the key by its newest user ID.
    if (!current.isEmpty() && !model.getHashedSubPackets().isPrimaryUserID()) {
      all.add(restated("keep the primary user ID", end, now, /* encrypts= */ false).getFirst());
    }
    return all;
  }

  /** Revokes a user ID. The last one stays, because it carries the key's expiry and uses. */
  public List<Edit> revokeUserId(String text) throws IOException {
    requireUnrevoked(certificate.primary());
    UserId old = certificate.userId(text);
    if (certificate.userIds(now).stream().allMatch(old::equals)) {
      throw new FormatException(
          "that is the key's only user ID: add another first, with 'countersign key openpgp add-user-id'");
    }
    return List.of(
        overUserId(
            "revoke a user ID",
            PGPSignature.CERTIFICATION_REVOCATION,
            userId(old.raw()),
            after(old.certification()),
            List.of(new RevocationReason(false, RevocationReasonTags.USER_NO_LONGER_VALID, ""))));
  }

  /** Checks what {@link #bind} would refuse, before the subkey's approvers are asked. */
  public void requireBindable(SigningKey subkey, Expiry expiry) {
    requireBindable(subkey.name(), !certificate.find(subkey.publicKey()).isEmpty(), expiry);
  }

  /** Checks what {@link #bind} would refuse, before the subkey's holder is asked. */
  public void requireBindable(OutsideSubkey subkey, Expiry expiry) {
    requireBindable(
        subkey.fingerprint(), certificate.find(subkey.fingerprint()).isPresent(), expiry);
  }

  private void requireBindable(String name, boolean isKnown, Expiry expiry) {
    requireUnrevoked(certificate.primary());
    var _ = expiry.after(now);
    if (isKnown) {
      throw new FormatException(
          "key %s is part of this OpenPGP key already: use 'expire', or bind a new key"
              .formatted(name));
    }
  }

  /** Adds a signing subkey, with the packet of its back-signature. */
  public List<Edit> bind(SigningKey subkey, Expiry expiry, byte[] back) throws IOException {
    requireBindable(subkey, expiry);
    PGPPublicKey key = OutsideSubkey.asSubkey(OpenPgpKey.of(subkey).packet().getEncodedContents());
    return bind(
        subkey.name(),
        key,
        KeyFlags.SIGN_DATA,
        expiry,
        SelfSignatureFields.embedded(primary(), key, back));
  }

  /**
   * Adds a subkey from outside the ring. The back-signature counts only if it signs. If it
   * encrypts, and a user ID states no ciphers, further edits add them.
   */
  public List<Edit> bind(OutsideSubkey subkey, Expiry expiry, byte[] back) throws IOException {
    requireBindable(subkey, expiry);
    List<Edit> all =
        new ArrayList<>(
            bind(
                subkey.fingerprint(),
                subkey.packet(),
                subkey.uses(),
                expiry,
                subkey.signs()
                    ? SelfSignatureFields.embedded(primary(), subkey.packet(), back)
                    : List.of()));
    if ((subkey.uses() & ENCRYPTS) != 0
        && certificate.userIds(now).stream().anyMatch(SelfSignatureFields::lacksCiphers)) {
      all.addAll(
          restated("state the ciphers", certificate.statedExpiry(), now, /* encrypts= */ true));
    }
    return all;
  }

  private List<Edit> bind(
      String name, PGPPublicKey key, int uses, Expiry expiry, List<SignatureSubpacket> back)
      throws IOException {
    List<SignatureSubpacket> fields = new ArrayList<>(List.of(new KeyFlags(false, uses)));
    expiry
        .after(now)
        .ifPresent(end ->
            fields.add(SelfSignatureFields.lifetime(key.getCreationTime().toInstant(), end)));
    Instant time = notBefore(Postdating.earliest(primary(), key));
    return List.of(
        overKey("bind the subkey " + name, PGPSignature.SUBKEY_BINDING, key, time, fields, back));
  }

  /** Revokes the primary key or a subkey. A revoked one can be revoked again, as compromised. */
  public List<Edit> revoke(OpenPgpCertificate.Key named, Cause cause) throws IOException {
    OpenPgpCertificate.Key key = own(named);
    if (cause != Cause.COMPROMISED) {
      requireUnrevoked(key);
    }
    Instant time = key.binding().map(this::after).orElse(now);
    // A compromise counts whatever its date, so it need not follow a binding from the future.
    if (cause == Cause.COMPROMISED && Postdating.isFuture(time, now)) {
      time = notBefore(Postdating.earliest(primary(), key.packet()));
    }
    return List.of(
        overKey(
            key.isPrimary() ? "make a revocation certificate" : "revoke a subkey",
            key.isPrimary() ? PGPSignature.KEY_REVOCATION : PGPSignature.SUBKEY_REVOCATION,
            key.packet(),
            time,
            List.of(new RevocationReason(false, cause.code, "")),
            List.of()));
  }

  /** Returns the certificate with the edits, given the ring's value for each. */
  public OpenPgpCertificate apply(List<Edit> edits, List<Octets> values) throws IOException {
    return certificate.with(signed(edits, values), /* assumed= */ false);
  }

  /**
   * Returns the certificate as it will be once the edits are signed, so that further edits can
   * build on them. Its new signatures are placeholders: never publish it.
   */
  public OpenPgpCertificate preview(List<Edit> edits) throws IOException {
    Octets placeholder = Octets.ofHex("0101");
    return certificate.with(
        signed(edits, Collections.nCopies(edits.size(), placeholder)), /* assumed= */ true);
  }

  /** Returns each edit's part with its finished signature. */
  static List<Map.Entry<KeyPacket, KeyPacket>> signed(List<Edit> edits, List<Octets> values)
      throws IOException {
    List<Map.Entry<KeyPacket, KeyPacket>> all = new ArrayList<>();
    for (int i = 0; i < edits.size(); i++) {
      Edit edit = edits.get(i);
      byte[] packet = edit.signature().packet(values.get(i), edit.unhashed());
      all.add(Map.entry(edit.part(), KeyPacket.split(packet).getFirst()));
    }
    return all;
  }

  /** Returns a key as this certificate has it. A resumed request names it from a newer copy. */
  private OpenPgpCertificate.Key own(OpenPgpCertificate.Key named) {
    return certificate.find(named.fingerprint()).orElseThrow();
  }

  private PGPPublicKey primary() {
    return certificate.primary().packet();
  }

  private Edit overKey(
      String what,
      int type,
      PGPPublicKey key,
      Instant time,
      List<SignatureSubpacket> fields,
      List<SignatureSubpacket> unhashed)
      throws IOException {
    KeyPacket part = KeyPacket.of(key);
    return new Edit(what, signature(type, part, time, fields), key, part, unhashed);
  }

  private Edit overUserId(
      String what, int type, KeyPacket part, Instant time, List<SignatureSubpacket> fields)
      throws IOException {
    return new Edit(what, signature(type, part, time, fields), primary(), part, List.of());
  }

  /**
   * Supersedes the certification of a user ID or photo. As in gpg, the new one has the same type,
   * and expires when the old one would.
   */
  private Edit successor(
      String what,
      KeyPacket part,
      PGPSignature old,
      Instant earliest,
      List<SignatureSubpacket> fields)
      throws IOException {
    Instant time = Collections.max(List.of(earliest, after(old)));
    List<SignatureSubpacket> all = new ArrayList<>(fields);
    Instant end = Signatures.end(old);
    if (end.isBefore(Instant.MAX)) {
      long seconds = end.getEpochSecond() - time.getEpochSecond();
      all.add(new SignatureExpirationTime(true, Math.max(1, seconds)));
    }
    return overUserId(what, old.getSignatureType(), part, time, all);
  }

  private KeySignature signature(
      int type, KeyPacket part, Instant time, List<SignatureSubpacket> fields) throws IOException {
    byte[] over = part.hashedUnder(KeyPacket.of(primary()));
    return new KeySignature(type, primary().getPublicKeyPacket(), algorithm, time, over, fields);
  }

  private static KeyPacket userId(Octets raw) {
    return new KeyPacket(PacketTags.USER_ID, raw);
  }

  /** Returns the newest signature over the primary key alone that states its uses or expiry. */
  private Optional<PGPSignature> direct() {
    return certificate.signaturesOver(KeyPacket.of(primary())).stream()
        .filter(one -> one.getSignatureType() == PGPSignature.DIRECT_KEY)
        .filter(one ->
            Stream.of(SignatureSubpacketTags.KEY_FLAGS, SignatureSubpacketTags.KEY_EXPIRE_TIME)
                .anyMatch(one.getHashedSubPackets()::hasSubpacket))
        .reduce((older, newer) -> newer);
  }

  /**
   * Returns the time for a signature that supersedes {@code old}, which must be at least a second
   * later.
   */
  private Instant after(PGPSignature old) {
    return notBefore(old.getCreationTime().toInstant().plusSeconds(1));
  }

  Instant notBefore(Instant earliest) {
    return now.isBefore(earliest) ? earliest : now;
  }

  static void requireUnrevoked(OpenPgpCertificate.Key key) {
    if (key.revocation().isPresent()) {
      throw new FormatException(
          "the OpenPGP key %s is revoked, which is final: use another key"
              .formatted(key.fingerprint()));
    }
  }

  private static FormatException noSelfSignature() {
    return new FormatException(
        "the key has no valid self-signature: give the file that was published");
  }
}
