package io.countersign.client.ca.internal.acme;

import io.countersign.client.ca.CertificateRequest;
import io.countersign.protocol.evidence.internal.limits.AcmeTerms;
import io.countersign.protocol.evidence.internal.limits.CaUrls;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Arrays;
import java.util.Date;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Encoding;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.pkcs.CertificationRequest;
import org.bouncycastle.asn1.pkcs.CertificationRequestInfo;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.AccessDescription;
import org.bouncycastle.asn1.x509.AuthorityInformationAccess;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.CRLDistPoint;
import org.bouncycastle.asn1.x509.DistributionPoint;
import org.bouncycastle.asn1.x509.DistributionPointName;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.ExtensionsGenerator;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x509.TBSCertificate;
import org.bouncycastle.asn1.x509.Time;
import org.bouncycastle.asn1.x509.V3TBSCertificateGenerator;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.cert.bc.BcX509ExtensionUtils;
import org.bouncycastle.util.Strings;

/**
 * The certificate that an order and its CSR lead to. The server and each validator encode it for
 * themselves, and must get the same bytes.
 */
public final class AcmeProfile {
  private static final int MAX_COMMON_NAME = 64;

  /** What may differ between certificates for the same order and CSR. */
  public enum Form {
    /** The common name is the order's first. Only stored drafts have this form. */
    FIRST_NAME,
    /** The common name is the CSR's, if it has one. */
    AS_REQUESTED,
    /** The same without an OCSP address. */
    CRL_ONLY
  }

  private AcmeProfile() {}

  /**
   * Returns the TBSCertificate.
   *
   * @param issuer the key's own certificate, which gives its name and identifier
   * @throws AcmeException {@code badCSR}
   */
  @SuppressWarnings("JavaUtilDate") // Bouncy Castle takes Date.
  public static Octets toBeSigned(
      AcmeTerms terms, AcmeOrder order, byte[] csr, AccountKey account, Octets issuer, Form form) {
    SubjectPublicKeyInfo key = subjectKey(order, csr);
    IssuerName parent = IssuerName.of(issuer);
    if (key.equals(SubjectPublicKeyInfo.getInstance(account.key().getEncoded()))) {
      throw AcmeException.of("badCSR", "the certificate needs another key than the account's");
    }
    X500NameBuilder subject = new X500NameBuilder();
    Stream.concat(
            form == Form.FIRST_NAME ? Stream.empty() : commonNames(csr), order.names().stream())
        .filter(order.names()::contains)
        .filter(name -> name.length() <= MAX_COMMON_NAME && !Identifiers.isAddress(name))
        .findFirst()
        .ifPresent(name -> subject.addRDN(BCStyle.CN, name));
    V3TBSCertificateGenerator certificate = new V3TBSCertificateGenerator();
    certificate.setSerialNumber(new ASN1Integer(order.serial()));
    certificate.setSignature(terms.algorithmId());
    certificate.setIssuer(parent.name());
    certificate.setStartDate(
        new Time(Date.from(Instant.ofEpochSecond(order.created()).minus(AcmeOrder.BACKDATING))));
    certificate.setEndDate(new Time(Date.from(Instant.ofEpochSecond(order.notAfter()))));
    certificate.setSubject(subject.build());
    certificate.setSubjectPublicKeyInfo(key);
    try {
      ExtensionsGenerator extensions = usages(terms, key);
      extensions.addExtension(
          Extension.subjectAlternativeName,
          subject.build().size() == 0,
          new GeneralNames(
              order.names().stream()
                  .map(Identifiers::alternativeName)
                  .toArray(GeneralName[]::new)));
      extensions.addExtension(
          Extension.subjectKeyIdentifier,
          false,
          new BcX509ExtensionUtils().createSubjectKeyIdentifier(key));
      extensions.addExtension(Extension.authorityKeyIdentifier, false, parent.identifier());
      addUrls(extensions, terms.urls(), form != Form.CRL_ONLY && terms.signsOcsp());
      certificate.setExtensions(extensions.generate());
      return Octets.of(certificate.generateTBSCertificate().getEncoded(ASN1Encoding.DER));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Stream<String> commonNames(byte[] csr) {
    return Stream.of(
            CertificationRequest.getInstance(csr)
                .getCertificationRequestInfo()
                .getSubject()
                .getRDNs(BCStyle.CN))
        .map(common -> Strings.toLowerCase(common.getFirst().getValue().toString()));
  }

  /** Returns the finished certificate in DER. */
  public static Octets signed(Octets toBeSigned, Octets signature) throws IOException {
    TBSCertificate content = TBSCertificate.getInstance(toBeSigned.toByteArray());
    return Octets.of(
        new DERSequence(
                new ASN1Encodable[] {
                  content, content.getSignature(), new DERBitString(signature.toByteArray())
                })
            .getEncoded(ASN1Encoding.DER));
  }

  /**
   * Verifies a CSR, and requires that it asks for exactly the order's names (RFC 8555, section
   * 7.4).
   */
  private static SubjectPublicKeyInfo subjectKey(AcmeOrder order, byte[] csr) {
    Set<String> asked = new HashSet<>();
    SubjectPublicKeyInfo key;
    try {
      for (String name : CertificateRequest.parse(csr).names()) {
        asked.add(
            name.startsWith("IP:")
                ? Identifiers.typed(name.substring(3))
                : Strings.toLowerCase(name));
      }
      CertificationRequestInfo request =
          CertificationRequest.getInstance(csr).getCertificationRequestInfo();
      for (RDN common : request.getSubject().getRDNs(BCStyle.CN)) {
        asked.add(Identifiers.typed(common.getFirst().getValue().toString()));
      }
      key = request.getSubjectPublicKeyInfo();
    } catch (RuntimeException e) {
      // Bouncy Castle reports a wrong structure with many unchecked types.
      throw AcmeException.of("badCSR", "the CSR cannot be used: " + Causes.of(e));
    }
    if (!asked.equals(order.names().stream().map(Identifiers::typed).collect(Collectors.toSet()))) {
      throw AcmeException.of("badCSR", "the CSR must ask for exactly the names of the order");
    }
    if (key.getAlgorithm().getAlgorithm().equals(X9ObjectIdentifiers.id_ecPublicKey)
        && key.getPublicKeyData().getBytes()[0] != 4) {
      throw AcmeException.of("badCSR", "the CSR's key must be an uncompressed point");
    }
    return key;
  }

  private static ExtensionsGenerator usages(AcmeTerms terms, SubjectPublicKeyInfo key)
      throws IOException {
    boolean rsa = key.getAlgorithm().getAlgorithm().equals(PKCSObjectIdentifiers.rsaEncryption);
    KeyPurposeId[] purposes = {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth};
    ExtensionsGenerator extensions = new ExtensionsGenerator();
    extensions.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
    extensions.addExtension(
        Extension.keyUsage,
        true,
        new KeyUsage(KeyUsage.digitalSignature | (rsa ? KeyUsage.keyEncipherment : 0)));
    extensions.addExtension(
        Extension.extendedKeyUsage,
        false,
        new ExtendedKeyUsage(Arrays.copyOf(purposes, terms.forClients() ? 2 : 1)));
    return extensions;
  }

  private static void addUrls(ExtensionsGenerator extensions, CaUrls urls, boolean ocsp)
      throws IOException {
    DistributionPoint[] points = {
      new DistributionPoint(
          new DistributionPointName(new GeneralNames(uri(urls.crl()))), null, null)
    };
    AccessDescription[] access = {
      new AccessDescription(AccessDescription.id_ad_caIssuers, uri(urls.issuer())),
      new AccessDescription(AccessDescription.id_ad_ocsp, uri(urls.ocsp()))
    };
    extensions.addExtension(Extension.cRLDistributionPoints, false, new CRLDistPoint(points));
    extensions.addExtension(
        Extension.authorityInfoAccess,
        false,
        new AuthorityInformationAccess(Arrays.copyOf(access, ocsp ? 2 : 1)));
  }

  private static GeneralName uri(String url) {
    return new GeneralName(GeneralName.uniformResourceIdentifier, url);
  }
}
