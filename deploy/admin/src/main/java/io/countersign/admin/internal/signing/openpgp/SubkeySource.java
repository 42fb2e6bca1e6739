package io.countersign.admin.internal.signing.openpgp;

import io.countersign.client.internal.openpgp.OpenPgpCertificate;
import io.countersign.client.internal.openpgp.OutsideBackSignature;
import io.countersign.client.internal.openpgp.OutsideSubkey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Reads a key that is to become a subkey, and gets its back-signature: from an offer, or from this
 * machine's gpg.
 */
public record SubkeySource(OutsideSubkey key, OpenPgpCertificate.Key primary, boolean isInGpg) {

  /**
   * Reads the key with this fingerprint.
   *
   * @param from the file that has it; absent if gpg has it
   * @param certificate the one that it is to join
   */
  public static SubkeySource read(
      String fingerprint, Optional<Path> from, OpenPgpCertificate certificate)
      throws IOException, InterruptedException {
    byte[] file =
        from.isPresent() ? CertificateFiles.read(from.get()) : LocalGpg.export(fingerprint);
    OpenPgpCertificate.Key primary = certificate.primary();
    return new SubkeySource(
        OutsideSubkey.read(file, fingerprint, primary.packet()), primary, from.isEmpty());
  }

  /**
   * Returns the packet of the back-signature, or no bytes for a key that does not sign. gpg-agent
   * may ask for a passphrase or PIN.
   */
  public byte[] backSignature() throws IOException, InterruptedException {
    if (!key.signs()) {
      return new byte[0];
    }
    return isInGpg
        ? LocalGpg.sign(key.fingerprint(), new OutsideBackSignature(primary.packet(), key.packet()))
        : key.offeredBackSignature();
  }

  /** Returns what the subkey's owner must do with the file that binds it. */
  public String advice(String file) {
    return isInGpg
        ? SubkeyOffer.gpgAdvice(file, primary.fingerprint(), key)
        : "send %s to the subkey's owner, for 'gpg --import', or for 'countersign key openpgp adopt' in their ring"
            .formatted(file);
  }
}
