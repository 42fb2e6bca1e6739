package io.countersign.sheets.internal.certificates;

import io.countersign.protocol.evidence.ContentKind;
import io.countersign.protocol.internal.text.Plural;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.Headline;
import io.countersign.sheets.internal.Page;
import io.countersign.sheets.internal.Review;
import io.countersign.sheets.internal.SafeText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1Primitive;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.ASN1Set;
import org.bouncycastle.asn1.ocsp.CertStatus;
import org.bouncycastle.asn1.ocsp.ResponseData;
import org.bouncycastle.asn1.ocsp.RevokedInfo;
import org.bouncycastle.asn1.ocsp.SingleResponse;
import org.bouncycastle.asn1.pkcs.Attribute;
import org.bouncycastle.asn1.pkcs.CertificationRequestInfo;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.RSAPublicKey;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.Extensions;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x509.TBSCertList;
import org.bouncycastle.asn1.x509.TBSCertificate;
import org.jspecify.annotations.Nullable;

/** Reviews certificates, CRLs and the other ASN.1 contents as their fields. */
public final class Asn1Review {
  /** Begins the title of a review that stops at a field which it cannot read. */
  public static final String MALFORMED = "malformed content of kind ";

  private static final List<String> STATUSES = List.of("good", "revoked", "unknown");

  /** The fields that every TSTInfo begins with (RFC 3161, section 2.4.2). */
  private static final List<String> TIMESTAMP_FIELDS =
      List.of("version", "policy", "message imprint", "serial", "time");

  private final Page page;

  /** True if the content has a signature already, so that signing it issues nothing. */
  private final boolean signed;

  private Asn1Review(Page page, boolean signed) {
    this.signed = signed;
    this.page = page;
  }

  public static Review of(ContentKind kind, byte[] bytes, Page page) {
    String title;
    try {
      ASN1Primitive value = ASN1Primitive.fromByteArray(bytes);
      boolean signed = ContentKind.ofSigningInput(bytes).isEmpty();
      title = new Asn1Review(page, signed).show(kind, value);
      if (signed) {
        page.warn("it has a signature already; the ring would sign the whole file as a document");
      }
      if (page.isFull()) {
        page.detail("all of it in ASN.1", Asn1Text.of(value));
      }
    } catch (IOException | RuntimeException | StackOverflowError e) {
      // Bouncy Castle reports a wrong structure with many unchecked types, and recurses.
      title = MALFORMED + kind.purpose();
      page.warn("not all of its fields can be read: inspect it with inbox REQUEST --output FILE");
    }
    return page.finish(kind.purpose(), title, List.of());
  }

  /** Adds the fields and returns the title. */
  private String show(ContentKind kind, ASN1Primitive whole) throws IOException {
    ASN1Encodable value = signed ? ASN1Sequence.getInstance(whole).getObjectAt(0) : whole;
    return switch (kind) {
      case X509 -> certificate(TBSCertificate.getInstance(value));
      case CRL -> crl(TBSCertList.getInstance(value));
      case CSR -> request(CertificationRequestInfo.getInstance(value));
      case OCSP -> response(ResponseData.getInstance(value));
      case TIMESTAMP -> timestamp(value);
      default -> {
        if (signed) {
          page.field("value", Asn1Text.of(whole));
          yield "a CMS message";
        }
        attributes(ASN1Set.getInstance(value));
        yield "the signed attributes of a CMS signature; the message itself is not enclosed";
      }
    };
  }

  private String certificate(TBSCertificate certificate) throws IOException {
    Predicate<ASN1ObjectIdentifier> names = Extension.subjectAlternativeName::equals;
    name("subject", certificate.getSubject());
    ExtensionFields.show(certificate.getExtensions(), names, page);
    page.detail("serial", hex(certificate.getSerialNumber()));
    optional("valid from", certificate.getStartDate());
    optional("valid until", certificate.getEndDate());
    name("issuer", certificate.getIssuer());
    page.detail("signature algorithm", Asn1Text.of(certificate.getSignature()));
    publicKey(certificate.getSubjectPublicKeyInfo());
    optional("issuer unique id", certificate.getIssuerUniqueId());
    optional("subject unique id", certificate.getSubjectUniqueId());
    ExtensionFields.show(certificate.getExtensions(), names.negate(), page);
    if (certificate.getVersionNumber() < 3) {
      page.warn("it has no extensions, so some software accepts it as a CA certificate");
    }
    BasicConstraints constraints = BasicConstraints.fromExtensions(certificate.getExtensions());
    List<String> holders = CertificateNames.of(certificate);
    headline(
        constraints != null && constraints.isCA() ? "CA certificate" : Headline.CERTIFICATE,
        "issue for " + Headline.some(holders, holders.size()));
    return "an X.509 certificate, version " + certificate.getVersionNumber();
  }

  private String crl(TBSCertList crl) {
    name("issuer", crl.getIssuer());
    optional("this update", crl.getThisUpdate());
    optional("next update", crl.getNextUpdate());
    optional("signature algorithm", crl.getSignature());
    ExtensionFields.show(crl.getExtensions(), page);
    List<String> revoked =
        Arrays.stream(crl.getRevokedCertificates())
            .map(entry ->
                "serial %s, %s%s"
                    .formatted(
                        hex(entry.getUserCertificate()),
                        Asn1Text.of(entry.getRevocationDate()),
                        ExtensionFields.inline(entry.getExtensions(), page)))
            .toList();
    page.list("revoked", revoked);
    headline(Headline.CRL, "list " + Plural.count(revoked.size(), "certificate") + " as revoked");
    return "a certificate revocation list, entries: " + revoked.size();
  }

  private String request(CertificationRequestInfo request) throws IOException {
    name("subject", request.getSubject());
    publicKey(request.getSubjectPublicKeyInfo());
    if (request.getAttributes() != null) {
      attributes(request.getAttributes());
    }
    headline(
        "Certificate request",
        "ask a CA to certify " + Headline.name(Asn1Text.distinguished(request.getSubject())));
    return "a certificate signing request";
  }

  private String response(ResponseData data) {
    optional("responder", data.getResponderID());
    optional("produced", data.getProducedAt());
    ExtensionFields.show(data.getResponseExtensions(), page);
    List<String> states = new ArrayList<>();
    List<String> answers = new ArrayList<>();
    for (ASN1Encodable element : data.getResponses()) {
      SingleResponse one = SingleResponse.getInstance(element);
      states.add(
          "serial "
              + hex(one.getCertID().getSerialNumber())
              + " as "
              + STATUSES.get(one.getCertStatus().getTagNo()));
      answers.add(
          "serial %s is %s %s, from %s until %s, issuer key hash %s%s"
              .formatted(
                  hex(one.getCertID().getSerialNumber()),
                  STATUSES.get(one.getCertStatus().getTagNo()),
                  since(one.getCertStatus()),
                  Asn1Text.of(one.getThisUpdate()),
                  one.getNextUpdate() == null ? "any time" : Asn1Text.of(one.getNextUpdate()),
                  Asn1Text.of(one.getCertID().getIssuerKeyHash()),
                  ExtensionFields.inline(one.getSingleExtensions(), page)));
    }
    page.list("answer", answers);
    headline("OCSP response", "report " + Headline.some(states, states.size()));
    return "an OCSP response";
  }

  private static String since(CertStatus status) {
    if (!(status.getStatus() instanceof RevokedInfo revoked)) {
      return Asn1Text.of(status.getStatus()).replace("NULL", "now");
    }
    CRLReason reason = revoked.getRevocationReason();
    return "since "
        + Asn1Text.of(revoked.getRevocationTime())
        + (reason == null ? "" : " (" + reason.toString().replace("CRLReason: ", "") + ")");
  }

  private String timestamp(ASN1Encodable value) {
    if (value instanceof ASN1Set signedAttributes) {
      attributes(signedAttributes);
      return "the signed attributes of a time-stamp token, with its TSTInfo";
    }
    ASN1Sequence fields = ASN1Sequence.getInstance(value);
    for (int i = 0; i < fields.size(); i++) {
      String label = i < TIMESTAMP_FIELDS.size() ? TIMESTAMP_FIELDS.get(i) : "further field";
      optional(label, fields.getObjectAt(i));
    }
    return "a time-stamp token";
  }

  private void attributes(ASN1Set attributes) {
    for (ASN1Encodable element : attributes) {
      Attribute attribute = Attribute.getInstance(element);
      for (ASN1Encodable value : attribute.getAttributeValues()) {
        if (attribute.getAttrType().equals(PKCSObjectIdentifiers.pkcs_9_at_extensionRequest)) {
          ExtensionFields.show(Extensions.getInstance(value), page);
        } else {
          optional(Asn1Text.name(attribute.getAttrType()), value);
        }
      }
    }
  }

  private void headline(String kind, String sentence) {
    if (!signed) {
      page.headline(kind, sentence);
    }
  }

  private void name(String label, X500Name name) {
    page.field(label, Asn1Text.distinguished(name));
    for (RDN part : name.getRDNs()) {
      Arrays.stream(part.getTypesAndValues())
          .flatMap(one -> SafeText.warnings("the " + label, Asn1Text.of(one.getValue())).stream())
          .forEach(page::warn);
    }
  }

  private void publicKey(SubjectPublicKeyInfo key) throws IOException {
    String type =
        key.getAlgorithm().getAlgorithm().equals(PKCSObjectIdentifiers.rsaEncryption)
            ? "RSA " + RSAPublicKey.getInstance(key.parsePublicKey()).getModulus().bitLength()
            : Asn1Text.of(key.getAlgorithm());
    page.field("public key", type);
    page.detail("public key's SHA-256", Octets.of(key.getEncoded()).sha256().hex());
  }

  private void optional(String label, @Nullable ASN1Encodable value) {
    if (value != null) {
      page.field(label, Asn1Text.of(value));
    }
  }

  private static String hex(ASN1Integer number) {
    return "0x" + number.getValue().toString(16);
  }
}
