package io.countersign.deploy.tls;

import java.math.BigInteger;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Date;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** Copies a certificate with a later expiry, keeping its name, key, start date and extensions. */
final class ReissuedCertificate {
  private ReissuedCertificate() {}

  @SuppressWarnings("JavaUtilDate") // BouncyCastle's builder requires java.util.Date.
  static X509Certificate of(X509Certificate original, Instant until, PrivateKey signer) {
    try {
      X509CertificateHolder old = new JcaX509CertificateHolder(original);
      X509v3CertificateBuilder builder =
          new X509v3CertificateBuilder(
              old.getSubject(),
              new BigInteger(63, new SecureRandom()),
              old.getNotBefore(),
              Date.from(until),
              old.getSubject(),
              old.getSubjectPublicKeyInfo());
      for (Object extension : old.getExtensionOIDs()) {
        ASN1ObjectIdentifier id = (ASN1ObjectIdentifier) extension;
        builder.copyAndAddExtension(id, old.getExtension(id).isCritical(), old);
      }
      return new JcaX509CertificateConverter()
          .getCertificate(
              builder.build(new JcaContentSignerBuilder(algorithm(signer)).build(signer)));
    } catch (CertificateException | OperatorCreationException e) {
      throw new TlsException(
          "the certificate of %s cannot be reissued (%s): give it a new key with 'countersign ring renew NAME'"
              .formatted(original.getSubjectX500Principal(), e.getMessage()));
    }
  }

  private static String algorithm(PrivateKey signer) {
    return switch (signer.getAlgorithm()) {
      case "RSA" -> "SHA256withRSA";
      case "EdDSA" -> "Ed25519";
      default -> "SHA256withECDSA";
    };
  }
}
