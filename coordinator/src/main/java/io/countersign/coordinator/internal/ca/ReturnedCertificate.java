package io.countersign.coordinator.internal.ca;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.inventory.CertificateType;
import io.countersign.protocol.internal.inventory.FinishedSshCertificate;
import io.countersign.protocol.internal.ssh.SshEncoding;
import io.countersign.protocol.internal.x509.ChainCertificates;
import io.countersign.protocol.internal.x509.MessageVerifier;
import io.countersign.protocol.internal.x509.SignedDer;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.Optional;
import org.bouncycastle.asn1.x509.TBSCertificate;

/**
 * A certificate that a device returned to refill the CA database, after verification: the key has
 * signed it, and its unsigned parts are encoded as a coordinator writes them.
 *
 * @param content its signed part
 */
record ReturnedCertificate(CertificateType type, Octets encoded, Octets content) {
  /**
   * Returns the certificate if the key signed it and its encoding is the coordinator's; otherwise
   * empty.
   */
  static Optional<ReturnedCertificate> verified(
      Ring.KeySet key, CertificateType type, Octets encoded) {
    try {
      boolean genuine =
          type == CertificateType.SSH ? isSshOf(key, encoded) : isX509Of(key, encoded);
      return genuine
          ? Optional.of(new ReturnedCertificate(type, encoded, contentOf(type, encoded)))
          : Optional.empty();
    } catch (IOException | GeneralSecurityException | RuntimeException malformed) {
      // Bouncy Castle reports a wrong structure with many unchecked types.
      return Optional.empty();
    }
  }

  private static boolean isX509Of(Ring.KeySet key, Octets encoded)
      throws IOException, GeneralSecurityException {
    SignedDer parts = SignedDer.of(encoded);
    if (!parts.isBy(key.verificationKey())) {
      return false;
    }
    TBSCertificate fields = TBSCertificate.getInstance(parts.content().toByteArray());
    if (!SigningInput.joined(parts.content(), fields.getSignature(), parts.signature())
        .equals(encoded)) {
      return false;
    }
    ChainCertificates.read(encoded).verify(key.verificationKey()); // With the algorithm it names.
    return true;
  }

  private static boolean isSshOf(Ring.KeySet key, Octets encoded) {
    FinishedSshCertificate parts = FinishedSshCertificate.read(encoded);
    return parts.fields().authority().equals(Octets.of(SshEncoding.key(key.verificationKey())))
        && SigningInput.SSH_ALGORITHMS.entrySet().stream()
            .filter(named ->
                SigningInput.joinedSsh(parts.content(), named.getValue(), parts.signature())
                    .equals(encoded))
            .anyMatch(named ->
                MessageVerifier.verify(
                    key.verificationKey(), named.getKey(), parts.content(), parts.signature()));
  }

  boolean isIn(CaEntry entry) {
    return contentOf(type, entry.der()).equals(content);
  }

  private static Octets contentOf(CertificateType type, Octets encoded) {
    return type == CertificateType.SSH
        ? FinishedSshCertificate.read(encoded).content()
        : SignedDer.of(encoded).content();
  }
}
