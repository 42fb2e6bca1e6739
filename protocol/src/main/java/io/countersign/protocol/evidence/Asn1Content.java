package io.countersign.protocol.evidence;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1GeneralizedTime;
import org.bouncycastle.asn1.ASN1Primitive;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.ASN1Set;
import org.bouncycastle.asn1.ocsp.ResponseData;
import org.bouncycastle.asn1.ocsp.SingleResponse;
import org.bouncycastle.asn1.pkcs.Attribute;
import org.bouncycastle.asn1.pkcs.CertificationRequestInfo;
import org.bouncycastle.asn1.pkcs.ContentInfo;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.x509.Certificate;
import org.bouncycastle.asn1.x509.CertificateList;
import org.bouncycastle.asn1.x509.DigestInfo;
import org.bouncycastle.asn1.x509.TBSCertList;
import org.bouncycastle.asn1.x509.TBSCertificate;

/**
 * Detects the ASN.1 content types, first by {@link Asn1Outline} and then by parsing with Bouncy
 * Castle.
 */
final class Asn1Content {
  private static final String ANY = "S\\(\\w*\\)";
  private static final String ALGORITHM = "S\\(O\\w?\\)";
  private static final String NAME = "S\\(T*\\)";
  private static final String PUBLIC_KEY = "S\\(SB\\)";
  private static final String REST = ".*";

  /** Types of signing input: the bytes that each kind of signature covers. */
  private static final List<Type> SIGNING_INPUTS =
      List.of(
          new Type(
              ContentKind.X509,
              sequence("0?I", ALGORITHM, ANY, ANY, ANY, ANY, REST),
              TBSCertificate::getInstance),
          new Type(ContentKind.CRL, sequence("I?", ALGORITHM, ANY, "D", REST), Asn1Content::crl),
          new Type(ContentKind.OCSP, sequence("0?[12]D", ANY, REST), Asn1Content::ocsp),
          new Type(
              ContentKind.CSR,
              sequence("I", NAME, PUBLIC_KEY, REST),
              CertificationRequestInfo::getInstance),
          new Type(ContentKind.CMS, Pattern.compile("T\\((S\\(OT\\))+\\)"), Asn1Content::cms),
          new Type(ContentKind.TIMESTAMP, sequence("IOS\\(SC\\)ID", REST), Asn1Content::tstInfo));

  /** Objects that contain their signature. */
  private static final List<Type> SIGNED_OBJECTS =
      List.of(
          new Type(ContentKind.X509, sequence(ANY, ALGORITHM, "B"), Certificate::getInstance),
          new Type(ContentKind.CRL, sequence(ANY, ALGORITHM, "B"), CertificateList::getInstance),
          new Type(ContentKind.CMS, sequence("O0"), Asn1Content::contentInfo));

  /**
   * An ASN.1 type and how to recognize it.
   *
   * @param parser throws if the value is not of this type
   */
  private record Type(ContentKind kind, Pattern outline, Consumer<ASN1Primitive> parser) {
    boolean parses(byte[] content) {
      try {
        parser.accept(ASN1Primitive.fromByteArray(content));
        return true;
      } catch (IOException | RuntimeException e) {
        // Bouncy Castle reports a wrong structure with many unchecked types, casts included.
        return false;
      }
    }
  }

  private Asn1Content() {}

  /** As {@link ContentKind#of}; empty if the content is none of the ASN.1 kinds. */
  static Optional<ContentKind> kind(byte[] content) {
    String outline = Asn1Outline.of(content).orElse("");
    return matching(SIGNING_INPUTS, outline).stream()
        .map(type -> type.parses(content) ? type.kind() : ContentKind.UNREADABLE)
        .findFirst()
        .map(kind ->
            kind == ContentKind.CMS && carriesTstInfo(content) ? ContentKind.TIMESTAMP : kind)
        .or(() ->
            matching(SIGNED_OBJECTS, outline).stream()
                .filter(type -> type.parses(content))
                .map(Type::kind)
                .findFirst());
  }

  /** As {@link ContentKind#ofSigningInput}. */
  static Optional<ContentKind> signingInput(byte[] content) {
    String outline = Asn1Outline.of(content).orElse("");
    return matching(SIGNING_INPUTS, outline).stream().map(Type::kind).findFirst();
  }

  private static List<Type> matching(List<Type> types, String outline) {
    return types.stream().filter(type -> type.outline().matcher(outline).matches()).toList();
  }

  private static Pattern sequence(String... elements) {
    return Pattern.compile("S\\(" + String.join("", elements) + "\\)");
  }

  /** Reads every CRL entry, because Bouncy Castle parses them lazily. */
  private static void crl(ASN1Primitive value) {
    for (TBSCertList.CRLEntry entry : TBSCertList.getInstance(value).getRevokedCertificates()) {
      entry.getUserCertificate();
      entry.getRevocationDate();
      entry.getExtensions();
    }
  }

  private static void ocsp(ASN1Primitive value) {
    ResponseData.getInstance(value).getResponses().forEach(SingleResponse::getInstance);
  }

  /**
   * Requires the message digest, which signed attributes always contain (RFC 5652, section 5.3).
   */
  private static void cms(ASN1Primitive value) {
    boolean hasDigest = false;
    for (ASN1Encodable element : ASN1Set.getInstance(value)) {
      hasDigest |=
          Attribute.getInstance(element)
              .getAttrType()
              .equals(PKCSObjectIdentifiers.pkcs_9_at_messageDigest);
    }
    require(hasDigest);
  }

  /** Returns true if signed attributes carry a copy of a time stamp's TSTInfo. */
  private static boolean carriesTstInfo(byte[] attributes) {
    return Arrays.stream(ASN1Set.getInstance(attributes).toArray())
        .map(element -> Attribute.getInstance(element).getAttrType())
        .anyMatch(PKCSObjectIdentifiers.id_ct_TSTInfo::equals);
  }

  private static void contentInfo(ASN1Primitive value) {
    var type = ContentInfo.getInstance(value).getContentType();
    require(type.on(PKCSObjectIdentifiers.pkcs_7) || type.on(PKCSObjectIdentifiers.id_ct));
  }

  /** RFC 3161, section 2.4.2. A message imprint has the fields of a DigestInfo. */
  private static void tstInfo(ASN1Primitive value) {
    ASN1Sequence fields = ASN1Sequence.getInstance(value);
    DigestInfo.getInstance(fields.getObjectAt(2));
    ASN1GeneralizedTime.getInstance(fields.getObjectAt(4));
  }

  private static void require(boolean holds) {
    if (!holds) {
      throw new IllegalArgumentException("another type");
    }
  }
}
