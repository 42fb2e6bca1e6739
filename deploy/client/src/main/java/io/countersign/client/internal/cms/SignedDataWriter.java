package io.countersign.client.internal.cms;

import io.countersign.client.FormatException;
import io.countersign.client.internal.format.FormatOptions;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Optional;
import org.bouncycastle.asn1.ASN1EncodableVector;
import org.bouncycastle.asn1.ASN1Encoding;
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
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.Certificate;
import org.bouncycastle.operator.DefaultDigestAlgorithmIdentifierFinder;
import org.bouncycastle.operator.DefaultSignatureAlgorithmIdentifierFinder;
import org.jspecify.annotations.Nullable;

/** Assembles a detached SignedData around a signature that was made elsewhere. */
public final class SignedDataWriter {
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
    X509Certificate own = options.chain().get(0);
    Instant from = own.getNotBefore().toInstant();
    Instant until = own.getNotAfter().toInstant();
    if (options.time().isBefore(from) || options.time().isAfter(until)) {
      throw new FormatException(
          "the certificate is valid from %s until %s, so not now: give a current one"
              .formatted(from, until));
    }
    options.parameter(FormatOptions.TIMESTAMP_URL).ifPresent(TimestampClient::new);
  }

  /**
   * Returns the DER of a ContentInfo, with a time stamp if the options name an authority.
   *
   * @param signedAttributes null if the signature is over the content itself
   */
  public static byte[] write(
      FormatOptions options, @Nullable ASN1Set signedAttributes, Octets signature)
      throws IOException {
    ASN1EncodableVector chain = new ASN1EncodableVector();
    options.chain().forEach(one -> chain.add(structure(one)));
    Optional<String> url = options.parameter(FormatOptions.TIMESTAMP_URL);
    ASN1Set unsigned = null;
    if (url.isPresent()) {
      ContentInfo token = new TimestampClient(url.get()).stamp(signature.toByteArray());
      unsigned =
          new DERSet(
              new Attribute(
                  PKCSObjectIdentifiers.id_aa_signatureTimeStampToken, new DERSet(token)));
    }
    AlgorithmIdentifier hash = hash(options.algorithm().hashAlgorithm());
    SignerInfo signer =
        new SignerInfo(
            new SignerIdentifier(new IssuerAndSerialNumber(structure(options.chain().get(0)))),
            hash,
            signedAttributes,
            scheme(options.algorithm()),
            new DEROctetString(signature.toByteArray()),
            unsigned);
    SignedData data =
        new SignedData(
            new DERSet(hash),
            new ContentInfo(CMSObjectIdentifiers.data, null),
            new DERSet(chain),
            null,
            new DERSet(signer));
    return new ContentInfo(CMSObjectIdentifiers.signedData, data).getEncoded(ASN1Encoding.DER);
  }

  static AlgorithmIdentifier hash(String name) {
    return new DefaultDigestAlgorithmIdentifierFinder().find(name);
  }

  static AlgorithmIdentifier scheme(SignatureAlgorithm algorithm) {
    return algorithm.isPss()
        ? new DefaultSignatureAlgorithmIdentifierFinder()
            .find(algorithm.hashAlgorithm().replace("-", "") + "WITHRSAANDMGF1")
        : new AlgorithmIdentifier(PKCSObjectIdentifiers.rsaEncryption, DERNull.INSTANCE);
  }

  static Certificate structure(X509Certificate certificate) {
    try {
      return Certificate.getInstance(certificate.getEncoded());
    } catch (CertificateEncodingException e) {
      throw new FormatException("a certificate cannot be encoded: " + e.getMessage());
    }
  }
}
