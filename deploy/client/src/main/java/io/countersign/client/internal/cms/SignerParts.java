package io.countersign.client.internal.cms;

import io.countersign.client.FormatException;
import io.countersign.client.internal.format.AttachedParts;
import io.countersign.client.internal.format.FormatOptions;
import io.countersign.protocol.internal.text.Printable;
import io.countersign.protocol.internal.x509.MessageVerifier;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bouncycastle.asn1.ASN1Encoding;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.cms.ContentInfo;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cms.CMSException;
import org.bouncycastle.cms.CMSSignedData;
import org.bouncycastle.cms.SignerInformation;
import org.bouncycastle.tsp.TSPException;

/**
 * Reads the certificates and the time stamp of a CMS signer, which its signature does not cover.
 */
public final class SignerParts {
  private SignerParts() {}

  /** As the other overload, for a detached signature or a JAR's signature block. */
  public static AttachedParts of(byte[] encoded, FormatOptions given, Octets signature)
      throws IOException {
    return of(
        SignedDataReader.parse(encoded),
        PKCSObjectIdentifiers.id_aa_signatureTimeStampToken,
        given,
        signature);
  }

  /**
   * Returns the parts of the first message that has this signature.
   *
   * @param stampType the unsigned attribute that holds a time stamp
   * @param given has the certificates that the signer was given, or none if they are not at hand
   * @throws FormatException if a certificate is foreign, or the time stamp does not verify
   */
  public static AttachedParts of(
      List<ContentInfo> messages,
      ASN1ObjectIdentifier stampType,
      FormatOptions given,
      Octets signature)
      throws IOException {
    try {
      for (ContentInfo message : messages) {
        CMSSignedData data = new CMSSignedData(message);
        for (SignerInformation signer : data.getSignerInfos()) {
          if (signature.equals(Octets.of(signer.getSignature()))) {
            return new AttachedParts(
                chain(data, signer, given), timeStamp(signer, stampType, signature), Octets.EMPTY);
          }
        }
      }
    } catch (TSPException e) {
      throw new FormatException("has a time stamp that is not valid (" + Printable.cause(e) + ")");
    } catch (FormatException e) {
      throw e;
    } catch (CMSException | CertificateException | RuntimeException | StackOverflowError e) {
      // Bouncy Castle reports a wrong structure with many unchecked types, and recurses.
      throw new FormatException("has a malformed signature (" + Printable.cause(e) + ")");
    }
    throw new FormatException("does not hold the signature in its usual place");
  }

  private static Map<String, String> timeStamp(
      SignerInformation signer, ASN1ObjectIdentifier type, Octets signature)
      throws IOException, TSPException {
    if (!SignedDataReader.hasUnsigned(signer, type)) {
      return Map.of();
    }
    ContentInfo token =
        ContentInfo.getInstance(signer.getUnsignedAttributes().get(type).getAttributeValues()[0]);
    byte[] verified =
        TimestampTokens.verified(token, signature.toByteArray()).getEncoded(ASN1Encoding.DL);
    return Map.of(SignedDataWriter.TIME_STAMP, Base64.getEncoder().encodeToString(verified));
  }

  private static List<X509Certificate> chain(
      CMSSignedData data, SignerInformation signer, FormatOptions given)
      throws CertificateException {
    List<X509Certificate> found = new ArrayList<>();
    for (X509CertificateHolder one : data.getCertificates().getMatches(null)) {
      X509Certificate certificate = new JcaX509CertificateConverter().getCertificate(one);
      boolean own =
          signer.getSID().match(one)
              && MessageVerifier.certifies(certificate, given.key().publicKey());
      found.add(own ? 0 : found.size(), certificate);
    }
    if (found.isEmpty() && !given.chain().isEmpty()) {
      return given.chain(); // A signature without attributes only names its certificate.
    }
    if (found.isEmpty() || !MessageVerifier.certifies(found.get(0), given.key().publicKey())) {
      throw new FormatException("names a certificate that neither it nor 'certificate' has");
    }
    Optional<X509Certificate> foreign = foreign(found, given);
    if (foreign.isPresent()) {
      throw new FormatException(
          "has a certificate for '%s' that is not in the rule's 'certificate', or not in the signer's chain"
              .formatted(Printable.of(foreign.get().getSubjectX500Principal().getName())));
    }
    return found;
  }

  /**
   * Returns a certificate that the signer was not given. Anybody can make a chain for a public key,
   * so one that was renewed since must also be issued by a given certificate's key.
   */
  private static Optional<X509Certificate> foreign(
      List<X509Certificate> found, FormatOptions given) {
    List<X509Certificate> others = new ArrayList<>(found);
    given.chain().forEach(others::remove);
    List<X509Certificate> chain = Issuers.chainOf(found.get(0), found);
    List<PublicKey> keys = given.chain().stream().map(X509Certificate::getPublicKey).toList();
    for (X509Certificate one : others) {
      boolean vouched =
          keys.isEmpty()
              ? Issuers.isSignedOrIssuerAbsent(one, found)
              : keys.stream().anyMatch(key -> Issuers.signed(key, one));
      if (!chain.remove(one) || !vouched) {
        return Optional.of(one);
      }
    }
    return Optional.empty();
  }
}
