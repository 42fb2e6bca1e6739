package io.countersign.client.internal.openpgp;

import io.countersign.client.FormatException;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.bouncycastle.bcpg.PacketTags;
import org.bouncycastle.bcpg.PublicKeyPacket;
import org.bouncycastle.bcpg.sig.KeyFlags;
import org.bouncycastle.openpgp.PGPPublicKey;
import org.bouncycastle.openpgp.PGPSignature;

/**
 * An OpenPGP key held outside the ring that is to become a subkey of one of the ring's keys. It
 * keeps its fingerprint and its key flags. It is read from an exported key, or from an
 * <em>offer</em>, which is such a file followed by the back-signature.
 *
 * @param uses its key flags
 * @param backSignature the signature packet by which it accepts the primary key, if the file has
 *     one
 */
public record OutsideSubkey(PGPPublicKey packet, int uses, Optional<Octets> backSignature) {
  private static final int SUBKEY_USES =
      KeyFlags.SIGN_DATA
          | KeyFlags.ENCRYPT_COMMS
          | KeyFlags.ENCRYPT_STORAGE
          | KeyFlags.AUTHENTICATION;

  /** Returns the text as a fingerprint, if it is one in any of gpg's spellings. */
  public static Optional<String> fingerprintIn(String text) {
    return Optional.of(text.toUpperCase(Locale.ROOT).replaceAll("^0X|[ \\xa0]|!$", ""))
        .filter(digits -> digits.matches("[0-9A-F]{40}|[0-9A-F]{64}"));
  }

  /**
   * Reads a primary key or a subkey from a file.
   *
   * @param primary the key that is to bind it
   * @throws FormatException if the file lacks it, or it cannot be a subkey
   */
  public static OutsideSubkey read(byte[] file, String fingerprint, PGPPublicKey primary)
      throws IOException {
    List<OpenPgpCertificate.Key> keys =
        OpenPgpCertificate.readAll(file).stream()
            .flatMap(certificate -> certificate.keys().stream())
            .toList();
    OpenPgpCertificate.Key key =
        keys.stream()
            .filter(one -> one.fingerprint().equals(fingerprint))
            .findFirst()
            .orElseThrow(() ->
                new FormatException(
                    "the file has no key %s: compare that fingerprint with its owner's. It has %s"
                        .formatted(
                            fingerprint,
                            keys.stream().map(OpenPgpCertificate.Key::fingerprint).toList())));
    CertificateEdits.requireUnrevoked(key);
    if (KeyAlgorithm.of(KeyPacket.of(key.packet()).body()).isWeak()) {
      throw new FormatException(
          "key %s is %s, which is too weak, and sq and apt reject it: make one with at least %d bits, or on a curve"
              .formatted(fingerprint, key.algorithm(), KeyAlgorithm.LEAST_BITS));
    }
    if (key.packet().getVersion() != PublicKeyPacket.VERSION_4
        && (usesOf(key) & KeyFlags.SIGN_DATA) != 0) {
      throw new FormatException(
          "key %s makes signatures of version %d, which gpg 2.2 and rpm cannot verify: bind an RSA, Ed25519 or ECDSA key"
              .formatted(fingerprint, key.packet().getVersion()));
    }
    PGPPublicKey packet = asSubkey(key.packet().getPublicKeyPacket().getEncodedContents());
    return new OutsideSubkey(packet, usesOf(key), backSignatureIn(file, primary, packet));
  }

  /**
   * Returns the key's flags, except the one for certifying. A key without a self-signature, as in
   * the offer of a ring's key, counts as a signing key.
   */
  private static int usesOf(OpenPgpCertificate.Key key) {
    int flags =
        key.binding()
            .map(binding -> binding.getHashedSubPackets().getKeyFlags())
            .orElse(KeyFlags.SIGN_DATA);
    int uses = (flags & SUBKEY_USES) | (key.signs() ? KeyFlags.SIGN_DATA : 0);
    if (uses == 0) {
      throw new FormatException(
          "key %s may not sign, encrypt or authenticate: name another, from 'gpg --list-keys --with-subkey-fingerprints'"
              .formatted(key.fingerprint()));
    }
    return uses;
  }

  private static Optional<Octets> backSignatureIn(
      byte[] file, PGPPublicKey primary, PGPPublicKey subkey) {
    for (KeyPacket packet : KeyPacket.split(file)) {
      Optional<PGPSignature> signature = packet.signature();
      if (signature.filter(one -> SelfSignatures.agrees(one, primary, subkey)).isPresent()) {
        return Optional.of(Octets.of(packet.encoded()));
      }
    }
    return Optional.empty();
  }

  /** Parses the body of a primary key's or subkey's packet as a subkey. */
  static PGPPublicKey asSubkey(byte[] body) {
    return new KeyPacket(PacketTags.PUBLIC_SUBKEY, Octets.of(body)).key().orElseThrow();
  }

  /** Returns an armored offer, given the exported key and the packet of its back-signature. */
  public static Octets offer(byte[] exported, byte[] backSignature) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(exported);
    out.write(backSignature);
    return Octets.of(Armor.encode(out.toByteArray()));
  }

  public String fingerprint() {
    return OpenPgpKey.text(Octets.of(packet.getFingerprint()));
  }

  /**
   * Returns the packet of the back-signature that came with the key.
   *
   * @throws FormatException if none did
   */
  public byte[] offeredBackSignature() {
    return backSignature
        .orElseThrow(() ->
            new FormatException(
                "the file has no back-signature by key %s for this primary key: have its owner run 'countersign key openpgp offer FILE %<s -o offer.asc' on the published key"
                    .formatted(fingerprint())))
        .toByteArray();
  }

  /** Returns true if it may sign, and so needs a back-signature. */
  public boolean signs() {
    return (uses & KeyFlags.SIGN_DATA) != 0;
  }
}
