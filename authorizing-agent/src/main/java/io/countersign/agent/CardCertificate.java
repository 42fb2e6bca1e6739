package io.countersign.agent;

import io.countersign.protocol.engine.FastProvider;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.MessageDigest;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.Date;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * Creates the self-signed certificate that PKCS#12 requires beside a private key. Nothing trusts
 * it: the ring's configuration record says whose card it is and when it expires.
 */
final class CardCertificate {
  private static final int SERIAL_BYTES = 16;

  /** The date that means "no expiry" (RFC 5280, 4.1.2.5). */
  private static final Instant NO_EXPIRY = Instant.parse("9999-12-31T23:59:59Z");

  private static final Instant BEGIN = Instant.parse("2026-01-01T00:00:00Z");

  private CardCertificate() {}

  static X509Certificate selfSigned(String name, KeyPair pair) {
    X500Name subject = new X500Name("CN=" + name);
    JcaContentSignerBuilder signer = new JcaContentSignerBuilder("SHA256withRSA");
    FastProvider.forVerification().ifPresent(signer::setProvider);
    byte[] spki = pair.getPublic().getEncoded();
    try {
      byte[] hash = MessageDigest.getInstance("SHA-256").digest(spki);
      byte[] certificate =
          new X509v3CertificateBuilder(
                  subject,
                  new BigInteger(1, Arrays.copyOf(hash, SERIAL_BYTES)),
                  Date.from(BEGIN),
                  Date.from(NO_EXPIRY),
                  subject,
                  SubjectPublicKeyInfo.getInstance(spki))
              .build(signer.build(pair.getPrivate()))
              .getEncoded();
      return (X509Certificate)
          CertificateFactory.getInstance("X.509")
              .generateCertificate(new ByteArrayInputStream(certificate));
    } catch (GeneralSecurityException | OperatorCreationException | IOException e) {
      throw new IllegalStateException("the certificate of card " + name + " cannot be created", e);
    }
  }
}
