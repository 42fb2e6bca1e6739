package io.countersign.client.internal.cms;

import io.countersign.protocol.internal.text.Printable;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1Set;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.DLSequence;
import org.bouncycastle.asn1.DLSet;
import org.bouncycastle.asn1.DLTaggedObject;
import org.bouncycastle.asn1.cms.CMSObjectIdentifiers;
import org.bouncycastle.asn1.cms.ContentInfo;
import org.bouncycastle.asn1.cms.IssuerAndSerialNumber;
import org.bouncycastle.asn1.cms.SignedData;
import org.bouncycastle.asn1.cms.SignerIdentifier;
import org.bouncycastle.asn1.cms.SignerInfo;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cms.SignerInformation;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.tsp.TSPAlgorithms;
import org.bouncycastle.tsp.TSPException;
import org.bouncycastle.tsp.TimeStampToken;
import org.bouncycastle.tsp.TimeStampTokenInfo;

/** Verifies an RFC 3161 token under the certificate that it carries. */
final class TimestampTokens {
  private static final int HIGHEST_VERSION = 5;

  /** The length of a PSS algorithm identifier with all of its parameters. */
  private static final int MAX_PSS_BYTES = 72;

  private TimestampTokens() {}

  /**
   * Returns a token for the bytes, with only its signed parts, its signature and the authority's
   * chain. Anybody could add the rest, such as unsigned attributes, CRLs or further certificates.
   */
  static ContentInfo verified(ContentInfo given, byte[] bytes) throws IOException, TSPException {
    TimeStampToken token = new TimeStampToken(given);
    TimeStampTokenInfo info = token.getTimeStampInfo();
    if (!info.getMessageImprintAlgOID().equals(TSPAlgorithms.SHA256)
        || !Arrays.equals(
            info.getMessageImprintDigest(), Octets.of(bytes).sha256().toByteArray())) {
      throw new TSPException("it is for other bytes");
    }
    X509CertificateHolder own =
        token.getCertificates().getMatches(null).stream()
            .filter(token.getSID()::match)
            .findFirst()
            .orElseThrow(() -> new TSPException("it lacks the authority's certificate"));
    SignerInformation signer = token.toCMSSignedData().getSignerInfos().iterator().next();
    try {
      token.validate(SignerVerifiers.of(signer).build(own));
      return rebuilt(
          SignedData.getInstance(given.getContent()),
          signer(signer.toASN1Structure(), own),
          chain(token, own));
    } catch (CertificateException | OperatorCreationException e) {
      throw new TSPException(Printable.cause(e), e);
    }
  }

  private static ContentInfo rebuilt(SignedData data, SignerInfo signer, ASN1Set certificates) {
    ASN1Integer version = data.getVersion();
    // Authorities differ in whether they write an algorithm's empty parameters.
    AlgorithmIdentifier hash =
        Arrays.stream(data.getDigestAlgorithms().toArray())
            .map(AlgorithmIdentifier::getInstance)
            .filter(one -> one.getAlgorithm().equals(signer.getDigestAlgorithm().getAlgorithm()))
            .findFirst()
            .orElse(signer.getDigestAlgorithm());
    ContentInfo content = data.getEncapContentInfo();
    return new ContentInfo(
        CMSObjectIdentifiers.signedData,
        new DLSequence(
            new ASN1Encodable[] {
              version.getValue().signum() > 0 && version.intValueExact() <= HIGHEST_VERSION
                  ? version
                  : new ASN1Integer(3),
              new DLSet(plain(hash)),
              new ContentInfo(content.getContentType(), content.getContent()),
              new DLTaggedObject(false, 0, certificates),
              new DLSet(signer)
            }));
  }

  private static SignerInfo signer(SignerInfo given, X509CertificateHolder own) throws IOException {
    AlgorithmIdentifier scheme = given.getDigestEncryptionAlgorithm();
    boolean pss =
        scheme.getAlgorithm().equals(PKCSObjectIdentifiers.id_RSASSA_PSS)
            && scheme.getEncoded().length <= MAX_PSS_BYTES;
    return new SignerInfo(
        given.getSID().isTagged()
            ? given.getSID()
            : new SignerIdentifier(new IssuerAndSerialNumber(own.toASN1Structure())),
        plain(given.getDigestAlgorithm()),
        given.getAuthenticatedAttributes(),
        pss ? scheme : plain(scheme),
        given.getEncryptedDigest(),
        (ASN1Set) null);
  }

  private static AlgorithmIdentifier plain(AlgorithmIdentifier given) {
    return given.getParameters() == null
        ? given
        : new AlgorithmIdentifier(given.getAlgorithm(), DERNull.INSTANCE);
  }

  /** Returns the authority's certificate and its issuers, in the token's order. */
  private static ASN1Set chain(TimeStampToken token, X509CertificateHolder own)
      throws CertificateException {
    JcaX509CertificateConverter converter = new JcaX509CertificateConverter();
    List<X509Certificate> all = new ArrayList<>();
    for (X509CertificateHolder one : token.getCertificates().getMatches(null)) {
      all.add(converter.getCertificate(one));
    }
    return new DLSet(
        all.stream()
            .distinct()
            .filter(Issuers.chainOf(converter.getCertificate(own), all)::contains)
            .map(SignedDataWriter::structure)
            .toArray(ASN1Encodable[]::new));
  }
}
