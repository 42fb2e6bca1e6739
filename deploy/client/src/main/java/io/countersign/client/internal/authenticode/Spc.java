package io.countersign.client.internal.authenticode;

import io.countersign.client.internal.DocumentDigests;
import io.countersign.client.internal.cms.SignedDataWriter;
import io.countersign.client.internal.format.FormatOptions;
import io.countersign.protocol.evidence.ContentKind;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1BMPString;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Encoding;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.ASN1Set;
import org.bouncycastle.asn1.ASN1TaggedObject;
import org.bouncycastle.asn1.DERBMPString;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.DERSet;
import org.bouncycastle.asn1.DERTaggedObject;
import org.bouncycastle.asn1.cms.Attribute;
import org.bouncycastle.asn1.cms.AttributeTable;
import org.bouncycastle.asn1.cms.CMSAttributes;
import org.bouncycastle.asn1.cms.CMSObjectIdentifiers;
import org.bouncycastle.asn1.cms.ContentInfo;
import org.bouncycastle.asn1.cms.IssuerAndSerialNumber;
import org.bouncycastle.asn1.cms.SignerIdentifier;
import org.bouncycastle.asn1.cms.SignerInfo;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.Certificate;
import org.bouncycastle.asn1.x509.DigestInfo;

/** The ASN.1 structures of Authenticode, whose names all begin with Spc. */
final class Spc {
  private static final ASN1ObjectIdentifier MICROSOFT = new ASN1ObjectIdentifier("1.3.6.1.4.1.311");
  static final ASN1ObjectIdentifier INDIRECT_DATA = MICROSOFT.branch("2.1.4");
  static final ASN1ObjectIdentifier SIP_INFO = MICROSOFT.branch("2.1.30");
  static final ASN1ObjectIdentifier NESTED_SIGNATURE = MICROSOFT.branch("2.4.1");
  private static final ASN1ObjectIdentifier STATEMENT_TYPE = MICROSOFT.branch("2.1.11");
  private static final ASN1ObjectIdentifier OPUS_INFO = MICROSOFT.branch("2.1.12");
  private static final ASN1ObjectIdentifier PE_IMAGE_DATA = MICROSOFT.branch("2.1.15");
  private static final ASN1ObjectIdentifier INDIVIDUAL = MICROSOFT.branch("2.1.21");
  static final ASN1ObjectIdentifier TIME_STAMP = MICROSOFT.branch("3.3.1");
  private static final String MSI_GUID = "f1100c0000000000c000000000000046";

  private Spc() {}

  /**
   * The signed attributes. They hold no time, so one file always gives the same request.
   *
   * @param digest of the indirect data
   */
  record Attributes(Octets digest, Optional<String> description) {
    /** Returns the attributes for the indirect data, whose tag and length are not hashed. */
    static Attributes of(ASN1Sequence indirectData, String hash, Optional<String> description)
        throws IOException {
      ByteArrayOutputStream content = new ByteArrayOutputStream();
      for (ASN1Encodable field : indirectData) {
        field.toASN1Primitive().encodeTo(content, ASN1Encoding.DER);
      }
      return new Attributes(DocumentDigests.hash(hash, content.toByteArray()), description);
    }

    /**
     * Parses signed attributes. Returns empty for any bytes that {@link #encoded} does not write.
     */
    static Optional<Attributes> parse(byte[] bytes) {
      if (ContentKind.of(bytes) != ContentKind.CMS) {
        return Optional.empty();
      }
      try {
        AttributeTable table = new AttributeTable(ASN1Set.getInstance(bytes));
        if (table.get(OPUS_INFO) == null) {
          return Optional.empty();
        }
        byte[] digest =
            ASN1OctetString.getInstance(value(table, CMSAttributes.messageDigest)).getOctets();
        Optional<String> description =
            Stream.of(ASN1Sequence.getInstance(value(table, OPUS_INFO)).toArray())
                .findFirst()
                .map(name -> ASN1TaggedObject.getInstance(name).getExplicitBaseTagged())
                .map(name -> ASN1BMPString.getInstance(name, false).getString());
        Attributes read = new Attributes(Octets.of(digest), description);
        return Set.of(32, 48, 64).contains(digest.length) && Arrays.equals(read.encoded(), bytes)
            ? Optional.of(read)
            : Optional.empty();
      } catch (IOException | RuntimeException otherAttributes) {
        return Optional.empty();
      }
    }

    String hash() {
      return "SHA-" + digest.length() * Byte.SIZE;
    }

    byte[] encoded() throws IOException {
      ASN1Encodable[] all = {
        attribute(CMSAttributes.contentType, INDIRECT_DATA),
        attribute(CMSAttributes.messageDigest, new DEROctetString(digest.toByteArray())),
        attribute(STATEMENT_TYPE, sequence(INDIVIDUAL)),
        attribute(
            OPUS_INFO,
            description
                .map(text -> sequence(new DERTaggedObject(0, string(text))))
                .orElseGet(Spc::sequence))
      };
      return new DERSet(all).getEncoded(ASN1Encoding.DER);
    }
  }

  /** Returns the signed content: the kind of file, and its digest. */
  static ASN1Sequence indirectData(Binary.Type type, String hash, Octets digest) {
    ASN1Integer reserved = new ASN1Integer(0);
    ASN1Encodable guid = new DEROctetString(HexFormat.of().parseHex(MSI_GUID));
    ASN1Encodable noLink = new DERTaggedObject(0, new DERTaggedObject(2, string("")));
    return sequence(
        type == Binary.Type.MSI
            ? sequence(
                SIP_INFO,
                sequence(
                    new ASN1Integer(1), guid, reserved, reserved, reserved, reserved, reserved))
            : sequence(PE_IMAGE_DATA, sequence(new DERBitString(new byte[0]), noLink)),
        new DigestInfo(identifier(hash), digest.toByteArray()));
  }

  /** Returns a signature, with a time stamp if the options name an authority. */
  static ContentInfo signedData(
      FormatOptions options, ASN1Sequence indirectData, byte[] attributes, Octets signature)
      throws IOException {
    AlgorithmIdentifier hash = identifier(options.algorithm().hashAlgorithm());
    Certificate[] chain =
        options.chain().stream().map(SignedDataWriter::structure).toArray(Certificate[]::new);
    SignerInfo signer =
        new SignerInfo(
            new SignerIdentifier(new IssuerAndSerialNumber(chain[0])),
            hash,
            ASN1Set.getInstance(attributes),
            SignedDataWriter.scheme(options.algorithm()),
            new DEROctetString(signature.toByteArray()),
            SignedDataWriter.timeStamp(options, TIME_STAMP, signature));
    // PKCS#7 has version 1 where CMS would write 3.
    return new ContentInfo(
        CMSObjectIdentifiers.signedData,
        sequence(
            new ASN1Integer(1),
            new DERSet(hash),
            new ContentInfo(INDIRECT_DATA, indirectData),
            new DERTaggedObject(false, 0, new DERSet(chain)),
            new DERSet(signer)));
  }

  private static AlgorithmIdentifier identifier(String hash) {
    return new AlgorithmIdentifier(SignedDataWriter.hash(hash).getAlgorithm(), DERNull.INSTANCE);
  }

  private static ASN1Encodable value(AttributeTable table, ASN1ObjectIdentifier type) {
    return table.get(type).getAttrValues().getObjectAt(0);
  }

  private static Attribute attribute(ASN1ObjectIdentifier type, ASN1Encodable value) {
    return new Attribute(type, new DERSet(value));
  }

  private static ASN1Encodable string(String text) {
    return new DERTaggedObject(false, 0, new DERBMPString(text));
  }

  private static ASN1Sequence sequence(ASN1Encodable... fields) {
    return new DERSequence(fields);
  }
}
