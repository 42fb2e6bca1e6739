package io.countersign.client.internal.openpgp;

import io.countersign.client.FormatException;
import io.countersign.client.internal.openpgp.CertificateEdits.Edit;
import io.countersign.client.internal.openpgp.OpenPgpCertificate.UserId;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.bcpg.PacketTags;
import org.bouncycastle.bcpg.SignatureSubpacket;
import org.bouncycastle.bcpg.sig.SignatureExpirationTime;
import org.bouncycastle.openpgp.PGPPublicKey;
import org.bouncycastle.openpgp.PGPSignature;

/**
 * Certifies user IDs of another person's key, as {@code gpg --sign-key} does. The certifications
 * say that the key is that person's, and delegate no trust.
 */
public final class ThirdPartyCertification {
  private final OpenPgpCertificate otherKey;
  private final List<UserId> userIds;

  /**
   * @param file their exported key
   * @param chosen the user IDs to certify; empty for all that are neither revoked nor expired
   * @throws FormatException unless the file has one key, with those user IDs
   */
  public ThirdPartyCertification(byte[] file, List<String> chosen) {
    this(file, chosen, Instant.now());
  }

  /** As the other constructor, with the time at which a user ID must not have expired. */
  public ThirdPartyCertification(byte[] file, List<String> chosen, Instant now) {
    this.otherKey = OpenPgpCertificate.readOne(file);
    this.userIds =
        chosen.isEmpty()
            ? otherKey.userIds(now)
            : chosen.stream().distinct().map(otherKey::userId).toList();
    if (userIds.stream().anyMatch(one -> one.hasExpired(now))) {
      throw new FormatException(
          "that user ID of key %s has expired: name another, or ask its owner for a current copy"
              .formatted(fingerprint()));
    }
    if (userIds.isEmpty()) {
      throw new FormatException(
          "the key has no valid user ID to certify: ask its owner for what 'gpg --export' writes");
    }
  }

  public String fingerprint() {
    return otherKey.primary().fingerprint();
  }

  /** Returns the user IDs that it certifies. Their text is untrusted. */
  public List<UserId> userIds() {
    return userIds;
  }

  /**
   * Returns an unsigned certification of each user ID, for the primary key of {@code own} to sign.
   */
  public List<Edit> edits(CertificateEdits own, Expiry expiry) throws IOException {
    OpenPgpCertificate.Key signer = own.certificate().primary();
    requireCertifiable(signer, own.now());
    PGPPublicKey key = otherKey.primary().packet();
    Instant time = own.notBefore(Postdating.earliest(signer.packet(), key));
    List<SignatureSubpacket> subpackets = new ArrayList<>();
    expiry
        .after(time)
        .map(end -> end.getEpochSecond() - time.getEpochSecond())
        .ifPresent(seconds -> subpackets.add(new SignatureExpirationTime(true, seconds)));
    List<Edit> all = new ArrayList<>();
    for (UserId userId : userIds) {
      KeyPacket part = new KeyPacket(PacketTags.USER_ID, userId.raw());
      KeySignature signature =
          new KeySignature(
              PGPSignature.DEFAULT_CERTIFICATION,
              signer.packet().getPublicKeyPacket(),
              own.algorithm(),
              time,
              part.hashedUnder(KeyPacket.of(key)),
              subpackets);
      all.add(new Edit("certify another key", signature, key, part, List.of()));
    }
    return all;
  }

  /** Throws unless the two keys differ, and neither is revoked or expired. */
  private void requireCertifiable(OpenPgpCertificate.Key signer, Instant now) {
    if (signer.fingerprint().equals(fingerprint())) {
      throw new FormatException(
          "both files hold the same key: give the other person's key as the second file");
    }
    CertificateEdits.requireUnrevoked(signer);
    CertificateEdits.requireUnrevoked(otherKey.primary());
    Optional<String> lapse = signer.lapse(now);
    if (lapse.isPresent()) {
      throw new FormatException(
          "the certifying key %s: extend it first, with 'countersign key openpgp expire'"
              .formatted(lapse.get()));
    }
    lapse = otherKey.primary().lapse(now);
    if (lapse.isPresent()) {
      throw new FormatException(
          "key %s %s: ask its owner for a current copy".formatted(fingerprint(), lapse.get()));
    }
  }

  /**
   * Returns the other person's armored key with the new certifications, and all that it had.
   *
   * @param values the raw signature for each edit, in the same order
   */
  public Octets attach(List<Edit> edits, List<Octets> values) throws IOException {
    OpenPgpCertificate certified =
        otherKey.with(CertificateEdits.signed(edits, values), /* assumed= */ false);
    return Octets.of(Armor.encode(certified.encoded()));
  }
}
