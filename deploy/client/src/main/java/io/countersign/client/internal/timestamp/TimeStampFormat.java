package io.countersign.client.internal.timestamp;

import io.countersign.client.FormatException;
import io.countersign.client.FormatException.Kind;
import io.countersign.client.internal.DocumentDigests;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.cms.SignerVerifiers;
import io.countersign.client.internal.format.Derived;
import io.countersign.client.internal.format.DetachedSignatures;
import io.countersign.client.internal.format.FormatOptions;
import io.countersign.client.internal.format.FoundSignature;
import io.countersign.client.internal.format.SignatureFormat;
import io.countersign.client.internal.format.Terms;
import io.countersign.protocol.internal.text.Printable;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.bouncycastle.asn1.ASN1InputStream;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.cmp.PKIFreeText;
import org.bouncycastle.asn1.cms.ContentInfo;
import org.bouncycastle.asn1.cms.SignedData;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.tsp.TimeStampResp;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cms.CMSException;
import org.bouncycastle.cms.SignerInformation;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.tsp.TSPException;
import org.bouncycastle.tsp.TimeStampToken;
import org.bouncycastle.tsp.TimeStampTokenInfo;

/**
 * Verifies a time-stamp token, or a reply that holds one. A token cannot be prepared now and signed
 * later, so only {@link TimeStampAuthority} makes them.
 */
public final class TimeStampFormat implements SignatureFormat {
  private static final int MAX_BYTES = 64 * 1024;

  @Override
  public String name() {
    return "timestamp";
  }

  @Override
  public String output(String input) {
    return input + ".tsr";
  }

  @Override
  public Set<String> parameters() {
    return Set.of();
  }

  @Override
  public Derived derive(Path file, Terms terms) {
    throw new Terms.Unusable("no request for a time stamp is made from a file");
  }

  @Override
  public Prepared prepare(Path input, FormatOptions options) {
    throw onlyServed();
  }

  @Override
  public void attach(
      Path input, FormatOptions options, Prepared prepared, Octets signature, OutputStream out) {
    throw onlyServed();
  }

  private static FormatException onlyServed() {
    return new FormatException(
        "a time stamp cannot wait for approval: run 'countersign serve timestamp' and query that");
  }

  @Override
  public boolean recognises(byte[] head) {
    try {
      ASN1Sequence outer = ASN1Sequence.getInstance(new ASN1InputStream(head).readObject());
      if (isReply(outer)) {
        return TimeStampResp.getInstance(outer).getStatus() != null;
      }
      return SignedData.getInstance(ContentInfo.getInstance(outer).getContent())
          .getEncapContentInfo()
          .getContentType()
          .equals(PKCSObjectIdentifiers.id_ct_TSTInfo);
    } catch (IOException | RuntimeException e) {
      // Bouncy Castle reports a wrong structure with many unchecked types, casts included.
      return false;
    }
  }

  private static boolean isReply(ASN1Sequence outer) {
    return outer.getObjectAt(0) instanceof ASN1Sequence;
  }

  @Override
  public boolean isDetached() {
    return true;
  }

  @Override
  public List<FoundSignature> signatures(Optional<Path> document, Path signature)
      throws IOException {
    try (InputStream in = Files.newInputStream(signature)) {
      return List.of(signatureOf(in.readNBytes(MAX_BYTES)));
    }
  }

  private static FoundSignature signatureOf(byte[] bytes) {
    try {
      SignerInformation signer = token(bytes).toCMSSignedData().getSignerInfos().iterator().next();
      return new FoundSignature(
          Octets.of(signer.getSignature()),
          Optional.of(Octets.of(signer.getEncodedSignedAttributes())));
    } catch (FormatException e) {
      throw e;
    } catch (IOException | TSPException | RuntimeException e) {
      throw bad("it is malformed: " + Printable.cause(e));
    }
  }

  @Override
  public String verify(
      Optional<Path> document, Path signature, PublicKey key, Map<String, String> parameters)
      throws IOException {
    Path file =
        document.orElseThrow(
            () -> new FormatException("a time stamp holds only a digest: name the document too"));
    TimeStampToken token;
    try (InputStream in = Files.newInputStream(signature)) {
      token = signedBy(in.readNBytes(MAX_BYTES), key);
    }
    TimeStampTokenInfo info = token.getTimeStampInfo();
    SignatureAlgorithm hash = TokenEncoder.IMPRINTS.get(info.getMessageImprintAlgOID());
    if (hash == null) {
      throw DetachedSignatures.unsupportedHash();
    }
    if (!DocumentDigests.hash(hash.hashAlgorithm(), file)
        .equals(Octets.of(info.getMessageImprintDigest()))) {
      throw bad("it is for another document, or the document was changed");
    }
    return "good time stamp of %s (serial %s, policy %s)"
        .formatted(
            info.getGenTime().toInstant(), info.getSerialNumber().toString(16), info.getPolicy());
  }

  private static TimeStampToken signedBy(byte[] bytes, PublicKey key) {
    try {
      TimeStampToken token = token(bytes);
      requireNoOtherKey(token, key);
      SignerInformation signer = token.toCMSSignedData().getSignerInfos().iterator().next();
      if (!TokenEncoder.IMPRINTS.containsKey(signer.getDigestAlgorithmID().getAlgorithm())) {
        throw DetachedSignatures.unsupportedHash();
      }
      if (!signer.verify(SignerVerifiers.of(signer).build(key))) {
        throw bad("it was changed, or another key made it");
      }
      return token;
    } catch (FormatException e) {
      throw e;
    } catch (IOException
        | TSPException
        | CMSException
        | OperatorCreationException
        | RuntimeException e) {
      throw bad("it is malformed or was changed: " + Printable.cause(e));
    }
  }

  private static TimeStampToken token(byte[] bytes) throws IOException, TSPException {
    ASN1InputStream in = new ASN1InputStream(bytes);
    ASN1Sequence outer = ASN1Sequence.getInstance(in.readObject());
    if (in.available() > 0) {
      throw in.readObject() instanceof ASN1Sequence
          ? DetachedSignatures.several("time stamps")
          : bad("other data follows it");
    }
    return new TimeStampToken(
        isReply(outer)
            ? tokenOf(TimeStampResp.getInstance(outer))
            : ContentInfo.getInstance(outer));
  }

  private static ContentInfo tokenOf(TimeStampResp reply) {
    // The statuses 0 and 1 grant a token.
    if (reply.getTimeStampToken() == null || reply.getStatus().getStatus().bitLength() > 1) {
      PKIFreeText text = reply.getStatus().getStatusString();
      throw DetachedSignatures.unsigned(
          "the authority rejected the query"
              + (text == null ? "" : ": " + Printable.of(text.getStringAtUTF8(0).getString())));
    }
    return reply.getTimeStampToken();
  }

  private static void requireNoOtherKey(TimeStampToken token, PublicKey key) {
    byte[] wanted =
        SubjectPublicKeyInfo.getInstance(key.getEncoded()).getPublicKeyData().getBytes();
    for (X509CertificateHolder one : token.getCertificates().getMatches(null)) {
      if (token.getSID().match(one)
          && !Arrays.equals(one.getSubjectPublicKeyInfo().getPublicKeyData().getBytes(), wanted)) {
        throw new FormatException(
            Kind.WRONG_KEY,
            "the time stamp is from another key, that of "
                + Printable.of(one.getSubject().toString()));
      }
    }
  }

  private static FormatException bad(String cause) {
    return new FormatException(Kind.BAD_SIGNATURE, "bad time stamp: " + cause);
  }

  /** Approvers see a time stamp as its own fields, since its signed attributes enclose them. */
  @Override
  public Optional<List<String>> describe(byte[] signingInput) {
    return Optional.empty();
  }

  @Override
  public Optional<Map<String, String>> choicesIn(Terms named) throws IOException {
    return Optional.empty();
  }
}
