package io.countersign.client.internal.cms;

import io.countersign.client.FormatException;
import io.countersign.client.internal.format.FormatOptions;
import io.countersign.client.internal.format.SignerChain;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.internal.text.Printable;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.ASN1Encoding;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1Set;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.DERSet;
import org.bouncycastle.asn1.cms.Attribute;
import org.bouncycastle.asn1.cms.CMSObjectIdentifiers;
import org.bouncycastle.asn1.cms.ContentInfo;
import org.bouncycastle.asn1.cms.IssuerAndSerialNumber;
import org.bouncycastle.asn1.cms.SignedData;
import org.bouncycastle.asn1.cms.SignerIdentifier;
import org.bouncycastle.asn1.cms.SignerInfo;
import org.bouncycastle.asn1.edec.EdECObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.Certificate;
import org.bouncycastle.operator.DefaultDigestAlgorithmIdentifierFinder;
import org.bouncycastle.operator.DefaultSignatureAlgorithmIdentifierFinder;
import org.jspecify.annotations.Nullable;

/** Assembles a detached SignedData around a signature that was made elsewhere. */
public final class SignedDataWriter {
  /** The parameter with a finished time stamp in base64, for a result that is rebuilt. */
  static final String TIME_STAMP = "time-stamp";

  private SignedDataWriter() {}

  /**
   * Checks the certificate and the time-stamp URL, before anybody is asked to approve.
   *
   * @throws FormatException if one of them cannot be used
   */
  public static void check(String format, FormatOptions options) {
    if (options.chain().isEmpty()) {
      throw new FormatException(
          format + " needs the key's certificate: give --certificate CHAIN.pem");
    }
    options.requireCurrentCertificate();
    new SignerChain(options.chain()).requireSigning();
    options.chain().forEach(SignedDataWriter::structure);
    options.parameter(FormatOptions.TIMESTAMP_URL).ifPresent(TimestampClient::address);
  }

  /**
   * Returns the DER of a ContentInfo, with a time stamp if the options name an authority.
   *
   * @param signedAttributes null if the signature is over the content itself
   */
  public static byte[] write(
      FormatOptions options, @Nullable ASN1Set signedAttributes, Octets signature)
      throws IOException {
    return write(
        options.chain().stream().map(SignedDataWriter::structure).toList(),
        hash(options.algorithm().hashAlgorithm()),
        scheme(options.algorithm()),
        signedAttributes,
        signature,
        timeStamp(options, PKCSObjectIdentifiers.id_aa_signatureTimeStampToken, signature));
  }

  static byte[] write(
      List<Certificate> chain,
      AlgorithmIdentifier hash,
      AlgorithmIdentifier scheme,
      @Nullable ASN1Set signedAttributes,
      Octets signature,
      @Nullable ASN1Set unsigned)
      throws IOException {
    SignerInfo signer =
        new SignerInfo(
            new SignerIdentifier(new IssuerAndSerialNumber(chain.get(0))),
            hash,
            signedAttributes,
            scheme,
            new DEROctetString(signature.toByteArray()),
            unsigned);
    SignedData data =
        new SignedData(
            new DERSet(hash),
            new ContentInfo(CMSObjectIdentifiers.data, null),
            new DERSet(chain.toArray(Certificate[]::new)),
            null,
            new DERSet(signer));
    return new ContentInfo(CMSObjectIdentifiers.signedData, data).getEncoded(ASN1Encoding.DER);
  }

  /** Returns the DER of a ContentInfo with neither signed attributes nor certificates. */
  static byte[] writeBare(FormatOptions options, Octets signature) throws IOException {
    SignedData full =
        SignedData.getInstance(
            ContentInfo.getInstance(write(options, null, signature)).getContent());
    SignedData bare =
        new SignedData(
            full.getDigestAlgorithms(),
            full.getEncapContentInfo(),
            null,
            null,
            full.getSignerInfos());
    return new ContentInfo(CMSObjectIdentifiers.signedData, bare).getEncoded(ASN1Encoding.DER);
  }

  /**
   * Returns the unsigned attributes that hold a signature's time stamp, or null if it gets none.
   */
  public static @Nullable ASN1Set timeStamp(
      FormatOptions options, ASN1ObjectIdentifier type, Octets signature) throws IOException {
    Optional<String> finished = options.parameter(TIME_STAMP);
    return finished.isPresent()
        ? attribute(type, ContentInfo.getInstance(Base64.getDecoder().decode(finished.get())))
        : timeStamp(options.parameter(FormatOptions.TIMESTAMP_URL), type, signature);
  }

  static @Nullable ASN1Set timeStamp(
      Optional<String> url, ASN1ObjectIdentifier type, Octets signature) throws IOException {
    return url.isEmpty()
        ? null
        : attribute(type, new TimestampClient(url.get()).stamp(signature.toByteArray()));
  }

  private static ASN1Set attribute(ASN1ObjectIdentifier type, ContentInfo token) {
    return new DERSet(new Attribute(type, new DERSet(token)));
  }

  public static AlgorithmIdentifier hash(String name) {
    return new DefaultDigestAlgorithmIdentifierFinder().find(name);
  }

  public static AlgorithmIdentifier scheme(SignatureAlgorithm algorithm) {
    return switch (KeyType.of(algorithm)) {
      case RSA ->
          algorithm.isPss()
              ? new DefaultSignatureAlgorithmIdentifierFinder()
                  .find(algorithm.hashAlgorithm().replace("-", "") + "WITHRSAANDMGF1")
              : new AlgorithmIdentifier(PKCSObjectIdentifiers.rsaEncryption, DERNull.INSTANCE);
      case ED25519 -> new AlgorithmIdentifier(EdECObjectIdentifiers.id_Ed25519);
    };
  }

  public static Certificate structure(X509Certificate certificate) {
    try {
      return Certificate.getInstance(certificate.getEncoded());
    } catch (CertificateEncodingException | IllegalArgumentException | IllegalStateException e) {
      throw new FormatException(
          "the certificate of %s is malformed (%s): have it issued again, or leave it out"
              .formatted(
                  Printable.of(certificate.getSubjectX500Principal().getName()),
                  Printable.cause(e)));
    }
  }
}
