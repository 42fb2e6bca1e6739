package io.countersign.client.internal.openpgp;

import io.countersign.client.FormatException;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.ByteArrayOutputStream;
import java.util.Locale;
import org.bouncycastle.bcpg.PacketTags;

/**
 * An OpenPGP certificate as rpm's users need it. rpm's built-in parser ignores revocations, and
 * before version 6, rpm does not update a key that it has imported.
 */
public record RpmKeyFile(OpenPgpCertificate certificate) {
  private static final int SHORT_ID_DIGITS = 8;

  public boolean hasRevocation() {
    return certificate.keys().stream().anyMatch(key -> key.revocation().isPresent());
  }

  /**
   * Returns the self-signed packets without the revoked subkeys. Photos and subkeys of newer
   * versions or algorithms are left out too: they sign no package, and rpm may refuse them.
   *
   * @throws FormatException if the primary key is revoked
   */
  public Octets encoded() {
    if (certificate.primary().revocation().isPresent()) {
      throw new FormatException(
          "the whole OpenPGP key is revoked: rpm's users must remove it with " + removal());
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    boolean kept = true;
    for (KeyPacket packet : KeyPacket.split(certificate.selfSigned())) {
      if (packet.tag() == PacketTags.PUBLIC_SUBKEY) {
        kept =
            packet
                .readableKey()
                .flatMap(key -> certificate.find(OpenPgpKey.text(Octets.of(key.getFingerprint()))))
                .filter(key -> key.revocation().isEmpty())
                .isPresent();
      } else if (packet.canBeSigned()) {
        kept = packet.tag() != PacketTags.USER_ATTRIBUTE;
      }
      if (kept) {
        out.writeBytes(packet.encoded());
      }
    }
    return Octets.of(out.toByteArray());
  }

  /**
   * Says what rpm's users must do for the certificate to take effect.
   *
   * @param key a ring key that has this certificate
   */
  public String advice(String key) {
    if (certificate.primary().revocation().isPresent()) {
      return "warning: rpm may ignore this revocation: once it is published, rpm's users must run "
          + removal();
    }
    return hasRevocation()
        ? "warning: rpm may still accept a revoked subkey. Give its users the file from 'countersign key public %s --as rpm', which has none. They must run %s before they import it"
            .formatted(key, removal())
        : update();
  }

  /** Says how rpm's users replace their copy of the key. */
  public String update() {
    return "rpm's users who have this key must run %s before they import it again"
        .formatted(removal());
  }

  private String removal() {
    String fingerprint = certificate.primary().fingerprint().toLowerCase(Locale.ROOT);
    return "'rpm -e --allmatches gpg-pubkey-%s' (rpm 6: 'rpmkeys --delete %s')"
        .formatted(fingerprint.substring(fingerprint.length() - SHORT_ID_DIGITS), fingerprint);
  }
}
