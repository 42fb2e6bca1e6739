package io.countersign.agent.internal;

import io.countersign.protocol.engine.FastProvider;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.PublicKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.jspecify.annotations.Nullable;

/**
 * Creates the certificate that PKCS#12 and SunPKCS11 require beside a private key. Nothing trusts
 * it: the ring's configuration record says whose card it is and when it expires.
 */
final class CardCertificate {
  private static final int SERIAL_BYTES = 16;

  /** The date that means "no expiry" (RFC 5280, 4.1.2.5). */
  private static final Instant NO_EXPIRY = Instant.parse("9999-12-31T23:59:59Z");

  private static final Instant BEGIN = Instant.parse("2026-01-01T00:00:00Z");

  private CardCertificate() {}

  /** Returns the certificates of a chain that are not self-signed, in DER. */
  static List<byte[]> issuedByOthers(Certificate @Nullable [] chain)
      throws GeneralSecurityException {
    List<byte[]> issued = new ArrayList<>();
    for (Certificate one : chain == null ? new Certificate[0] : chain) {
      X509Certificate certificate = (X509Certificate) one;
      if (!certificate.getIssuerX500Principal().equals(certificate.getSubjectX500Principal())) {
        issued.add(certificate.getEncoded());
      }
    }
    return issued;
  }

  static X509Certificate selfSigned(String name, KeyPair pair) {
    return issue(name, pair.getPublic(), name, pair.getPrivate(), FastProvider.forVerification());
  }

  /**
   * Certifies a key with the card's own signature key.
   *
   * @param provider the provider that signs with {@code issuerKey}; empty for the default
   */
  static X509Certificate issue(
      String name,
      PublicKey key,
      String issuer,
      PrivateKey issuerKey,
      Optional<Provider> provider) {
    JcaContentSignerBuilder signer = new JcaContentSignerBuilder("SHA256withRSA");
    provider.ifPresent(signer::setProvider);
    byte[] spki = key.getEncoded();
    try {
      byte[] hash = MessageDigest.getInstance("SHA-256").digest(spki);
      byte[] certificate =
          new X509v3CertificateBuilder(
                  new X500Name("CN=" + issuer),
                  new BigInteger(1, Arrays.copyOf(hash, SERIAL_BYTES)),
                  Date.from(BEGIN),
                  Date.from(NO_EXPIRY),
                  new X500Name("CN=" + name),
                  SubjectPublicKeyInfo.getInstance(spki))
              .build(signer.build(issuerKey))
              .getEncoded();
      return (X509Certificate)
          CertificateFactory.getInstance("X.509")
              .generateCertificate(new ByteArrayInputStream(certificate));
    } catch (GeneralSecurityException | OperatorCreationException | IOException e) {
      throw new IllegalStateException("the certificate of card " + name + " cannot be created", e);
    }
  }
}
