package io.countersign.client.ca.internal.acme;

import io.countersign.protocol.internal.x509.ChainCertificates;
import io.countersign.protocol.internal.x509.TbsCrl;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.security.cert.CertificateException;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.Extensions;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.asn1.x509.TBSCertList;
import org.bouncycastle.asn1.x509.TBSCertificate;
import org.bouncycastle.cert.bc.BcX509ExtensionUtils;

/** How a CA is named in what it signs. Verifiers match a CRL to a certificate by it. */
public record IssuerName(X500Name name, AuthorityKeyIdentifier identifier) {
  /** Reads it from the CA's own certificate. */
  public static IssuerName of(Octets certificate) {
    try {
      TBSCertificate fields =
          TBSCertificate.getInstance(ChainCertificates.read(certificate).getTBSCertificate());
      SubjectKeyIdentifier given = SubjectKeyIdentifier.fromExtensions(fields.getExtensions());
      return new IssuerName(
          fields.getSubject(),
          given == null
              ? new BcX509ExtensionUtils()
                  .createAuthorityKeyIdentifier(fields.getSubjectPublicKeyInfo())
              : new AuthorityKeyIdentifier(given.getKeyIdentifier()));
    } catch (CertificateException | RuntimeException e) {
      throw AcmeException.malformed("the issuer's certificate cannot be read");
    }
  }

  /** Compares the encodings, as some verifiers do. */
  public boolean isSpelledAs(IssuerName other) {
    return name.toASN1Primitive().equals(other.name.toASN1Primitive())
        && identifier.equals(other.identifier);
  }

  /** Returns true if a signed CRL names this issuer. */
  public boolean isOn(Octets crl) throws IOException {
    TBSCertList fields = TbsCrl.ofSigned(crl).fields();
    return name.toASN1Primitive().equals(fields.getIssuer().toASN1Primitive())
        && Extension.create(Extension.authorityKeyIdentifier, false, identifier)
            .equals(
                Extensions.getExtension(fields.getExtensions(), Extension.authorityKeyIdentifier));
  }
}
