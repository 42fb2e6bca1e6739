package io.countersign.client.internal.openpgp;

import io.countersign.client.FormatException;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.SigningKey;
import io.countersign.client.internal.openpgp.OpenPgpCertificate.UserId;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.bouncycastle.bcpg.BCPGInputStream;
import org.bouncycastle.bcpg.PublicKeyPacket;
import org.bouncycastle.bcpg.SignatureSubpacket;
import org.bouncycastle.bcpg.SignatureSubpacketTags;
import org.bouncycastle.bcpg.sig.KeyExpirationTime;
import org.bouncycastle.bcpg.sig.KeyFlags;
import org.bouncycastle.bcpg.sig.NotationData;
import org.bouncycastle.bcpg.sig.PrimaryUserID;
import org.bouncycastle.bcpg.sig.RevocationReason;
import org.bouncycastle.bcpg.sig.RevocationReasonTags;
import org.bouncycastle.openpgp.PGPException;
import org.bouncycastle.openpgp.PGPPublicKey;
import org.bouncycastle.openpgp.PGPPublicKeyRing;
import org.bouncycastle.openpgp.PGPSignature;
import org.bouncycastle.openpgp.PGPSignatureSubpacketGenerator;
import org.bouncycastle.openpgp.operator.bc.BcPGPContentVerifierBuilderProvider;

/**
 * Builds the self-signatures that change an OpenPGP certificate, and adds them once the ring has
 * signed. Earlier self-signatures without SHA-1 stay, because some verifiers judge a signature by
 * what the certificate said at its time.
 */
public record CertificateEdits(
    OpenPgpCertificate certificate, SignatureAlgorithm algorithm, Instant now) {
  /** Subpackets that belong to one signature, and are not copied to its successor. */
  private static final Set<Integer> NOT_COPIED =
      Set.of(
          SignatureSubpacketTags.CREATION_TIME,
          SignatureSubpacketTags.EXPIRE_TIME,
          SignatureSubpacketTags.ISSUER_KEY_ID,
          SignatureSubpacketTags.ISSUER_FINGERPRINT,
          SignatureSubpacketTags.KEY_EXPIRE_TIME,
          SignatureSubpacketTags.PRIMARY_USER_ID,
          SignatureSubpacketTags.EMBEDDED_SIGNATURE);

  private static final String SALT = "salt@notations.sequoia-pgp.org";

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

  /** A new signature, and its place in the certificate. */
  public record Edit(
      String what,
      KeySignature signature,
      PGPPublicKey key,
      Optional<Octets> userId,
      List<SignatureSubpacket> unhashed) {
    public ToBeSigned toBeSigned() {
      return signature.toBeSigned(what);
    }

    Edit at(Instant time) {
      return new Edit(what, signature.at(time), key, userId, unhashed);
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
    List<Edit> all = new ArrayList<>();
    for (UserId one : certificate.userIds()) {
      List<SignatureSubpacket> fields = renewed(one.certification(), key, end);
      if (all.isEmpty()) {
        fields.add(new PrimaryUserID(false, true));
      }
      all.add(overUserId("set the expiry", one.raw(), after(one.certification()), fields));
    }
    Optional<PGPSignature> direct = direct();
    if (direct.isPresent()) {
      all.add(
          overKey(
              "set the expiry",
              PGPSignature.DIRECT_KEY,
              primary(),
              after(direct.get()),
              renewed(direct.get(), key, end),
              List.of()));
    }
    if (all.isEmpty()) {
      throw noSelfSignature();
    }
    return all;
  }

  /** Sets a subkey's expiry, and replaces its back-signature with this packet. */
  public List<Edit> expire(OpenPgpCertificate.Key subkey, Expiry expiry, byte[] back)
      throws IOException {
    OpenPgpCertificate.Key key = own(subkey);
    requireUnrevoked(key);
    return rebind(key, expiry.after(now), embedded(key.packet(), back));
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
            renewed(old, subkey, end),
            back));
  }

  /** Adds a user ID, with the expiry and the preferences that the key has. */
  public List<Edit> addUserId(String text) throws IOException {
    KeyCertification.requireUserId(text);
    OpenPgpCertificate.Key key = certificate.primary();
    requireUnrevoked(key);
    Octets raw = Octets.of(text.getBytes(StandardCharsets.UTF_8));
    if (certificate.userIds().stream().anyMatch(one -> one.raw().equals(raw))) {
      throw new FormatException("the key has that user ID already: give another");
    }
    PGPSignature model =
        certificate.userIds().stream()
            .findFirst()
            .map(UserId::certification)
            .or(this::direct)
            .orElseThrow(CertificateEdits::noSelfSignature);
    List<Edit> all = new ArrayList<>();
    // A revoked user ID comes back only with a certification that is newer than the revocation.
    Instant time = after(certificate.newestOver(raw).orElse(model));
    all.add(overUserId("add a user ID", raw, time, renewed(model, key, key.expires())));
    // Unless one is marked as primary, verifiers name the key by its newest user ID.
    if (!certificate.userIds().isEmpty() && !model.getHashedSubPackets().isPrimaryUserID()) {
      List<SignatureSubpacket> fields = renewed(model, key, key.expires());
      fields.add(new PrimaryUserID(false, true));
      all.add(
          overUserId(
              "keep the primary user ID",
              certificate.userIds().get(0).raw(),
              after(model),
              fields));
    }
    return all;
  }

  /** Revokes a user ID. The last one stays, because it carries the key's expiry and uses. */
  public List<Edit> revokeUserId(String text) throws IOException {
    requireUnrevoked(certificate.primary());
    UserId old = certificate.userId(text);
    if (certificate.userIds().size() == 1) {
      throw new FormatException(
          "that is the key's only user ID: add another first, with 'countersign key openpgp add-user-id'");
    }
    return List.of(
        overUserId(
            "revoke a user ID",
            PGPSignature.CERTIFICATION_REVOCATION,
            old.raw(),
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
    return bind(subkey.name(), key, KeyFlags.SIGN_DATA, expiry, embedded(key, back));
  }

  /** Adds a subkey from outside the ring. The back-signature counts only if it signs. */
  public List<Edit> bind(OutsideSubkey subkey, Expiry expiry, byte[] back) throws IOException {
    requireBindable(subkey, expiry);
    return bind(
        subkey.fingerprint(),
        subkey.packet(),
        subkey.uses(),
        expiry,
        subkey.signs() ? embedded(subkey.packet(), back) : List.of());
  }

  private List<Edit> bind(
      String name, PGPPublicKey key, int uses, Expiry expiry, List<SignatureSubpacket> back)
      throws IOException {
    List<SignatureSubpacket> fields = new ArrayList<>(List.of(new KeyFlags(false, uses)));
    expiry
        .after(now)
        .ifPresent(end -> fields.add(lifetime(key.getCreationTime().toInstant(), end)));
    Instant time = notBefore(Postdating.earliest(primary(), key));
    return List.of(
        overKey("bind the subkey " + name, PGPSignature.SUBKEY_BINDING, key, time, fields, back));
  }

  /** Verifies the packet of a back-signature, and returns it as a binding's unhashed area. */
  private List<SignatureSubpacket> embedded(PGPPublicKey key, byte[] back) throws IOException {
    try {
      PGPSignature consent = new PGPSignature(new BCPGInputStream(new ByteArrayInputStream(back)));
      consent.init(new BcPGPContentVerifierBuilderProvider(), key);
      if (!consent.verifyCertification(primary(), key)) {
        throw new PGPException("it does not verify");
      }
      var unhashed = new PGPSignatureSubpacketGenerator();
      unhashed.addEmbeddedSignature(false, consent);
      return List.of(unhashed.generate().toArray());
    } catch (PGPException e) {
      throw new FormatException(
          FormatException.Kind.CHANGED,
          "the subkey's back-signature is damaged: delete the .pending file to ask again");
    }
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
    PGPPublicKeyRing ring = certificate.ring();
    for (int i = 0; i < edits.size(); i++) {
      Edit edit = edits.get(i);
      PGPSignature made =
          Signatures.parse(edit.signature().packet(values.get(i), edit.unhashed())).get(0);
      PGPPublicKey key =
          Objects.requireNonNullElse(ring.getPublicKey(edit.key().getFingerprint()), edit.key());
      ring =
          PGPPublicKeyRing.insertPublicKey(
              ring,
              edit.userId().isPresent()
                  ? PGPPublicKey.addCertification(key, edit.userId().get().toByteArray(), made)
                  : PGPPublicKey.addCertification(key, made));
    }
    return OpenPgpCertificate.of(ring);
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
    PublicKeyPacket signer = primary().getPublicKeyPacket();
    byte[] over =
        key.isMasterKey()
            ? KeySignature.over(signer)
            : KeySignature.over(signer, key.getPublicKeyPacket());
    return new Edit(
        what,
        new KeySignature(type, signer, algorithm, time, over, fields),
        key,
        Optional.empty(),
        unhashed);
  }

  private Edit overUserId(String what, Octets userId, Instant time, List<SignatureSubpacket> fields)
      throws IOException {
    return overUserId(what, PGPSignature.POSITIVE_CERTIFICATION, userId, time, fields);
  }

  private Edit overUserId(
      String what, int type, Octets userId, Instant time, List<SignatureSubpacket> fields)
      throws IOException {
    PublicKeyPacket signer = primary().getPublicKeyPacket();
    byte[] over = KeyCertification.over(KeySignature.over(signer), userId.toByteArray());
    return new Edit(
        what,
        new KeySignature(type, signer, algorithm, time, over, fields),
        primary(),
        Optional.of(userId),
        List.of());
  }

  /** Returns the newest signature over the primary key alone that states its uses or expiry. */
  private Optional<PGPSignature> direct() {
    List<PGPSignature> all = new ArrayList<>();
    primary().getSignaturesOfType(PGPSignature.DIRECT_KEY).forEachRemaining(all::add);
    return all.stream()
        .filter(this::statesProperties)
        .max(Comparator.comparing(one -> one.getCreationTime().toInstant()));
  }

  private boolean statesProperties(PGPSignature direct) {
    try {
      direct.init(new BcPGPContentVerifierBuilderProvider(), primary());
      return direct.verifyCertification(primary())
          && Stream.of(SignatureSubpacketTags.KEY_FLAGS, SignatureSubpacketTags.KEY_EXPIRE_TIME)
              .anyMatch(direct.getHashedSubPackets()::hasSubpacket);
    } catch (PGPException | RuntimeException ofAnotherKey) {
      return false;
    }
  }

  private static List<SignatureSubpacket> renewed(
      PGPSignature old, OpenPgpCertificate.Key key, Optional<Instant> end) {
    List<SignatureSubpacket> fields = new ArrayList<>(List.of(old.getHashedSubPackets().toArray()));
    fields.removeIf(one ->
        NOT_COPIED.contains(one.getType())
            || (one instanceof NotationData note && note.getNotationName().equals(SALT)));
    end.ifPresent(time -> fields.add(lifetime(key.created(), time)));
    return fields;
  }

  private static SignatureSubpacket lifetime(Instant created, Instant end) {
    if (!end.isAfter(created)) {
      throw new FormatException(
          "the key is dated %s, after that expiry: check this clock, or give a later one"
              .formatted(created));
    }
    return new KeyExpirationTime(false, end.getEpochSecond() - created.getEpochSecond());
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
