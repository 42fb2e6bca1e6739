package io.countersign.client.internal.cms;

import io.countersign.client.FormatException;
import io.countersign.client.internal.format.FormatText;
import io.countersign.client.internal.format.WithEvidence;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.ASN1Primitive;
import org.bouncycastle.asn1.cms.ContentInfo;
import org.bouncycastle.asn1.nist.NISTObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cms.CMSException;
import org.bouncycastle.cms.CMSProcessableFile;
import org.bouncycastle.cms.CMSSignedData;
import org.bouncycastle.cms.SignerInformation;
import org.bouncycastle.operator.OperatorCreationException;

/** Parses and verifies a SignedData from any signer, in DER or PEM. */
public final class SignedDataReader {
  private static final int MAX_BYTES = 1024 * 1024;
  private static final Pattern PEM = Pattern.compile("-----BEGIN (?:CMS|PKCS7)-----([^-]*)");
  private static final Pattern DER_HEAD = Pattern.compile("30(..){1,5}06092a864886f70d010702.*");
  private static final int DER_HEAD_BYTES = 17;

  private static final Map<String, String> HASHES =
      Map.of(
          NISTObjectIdentifiers.id_sha256.getId(), "SHA256",
          NISTObjectIdentifiers.id_sha384.getId(), "SHA384",
          NISTObjectIdentifiers.id_sha512.getId(), "SHA512");

  private SignedDataReader() {}

  static boolean recognises(byte[] head) {
    return isDer(head) || PEM.matcher(FormatText.of(head).stripLeading()).lookingAt();
  }

  private static boolean isDer(byte[] bytes) {
    return DER_HEAD
        .matcher(HexFormat.of().formatHex(bytes, 0, Math.min(bytes.length, DER_HEAD_BYTES)))
        .matches();
  }

  static byte[] read(Path file) throws IOException {
    if (Files.size(file) > MAX_BYTES) {
      throw bad("a detached CMS signature has at most 1 MiB: use 'openssl cms -verify'");
    }
    return Files.readAllBytes(file);
  }

  /**
   * Returns each signer's RSA signature with the bytes that it is over.
   *
   * @param content what a signer without signed attributes has signed
   */
  public static List<WithEvidence.SignedBytes> signedBytes(byte[] encoded, Octets content) {
    try {
      List<WithEvidence.SignedBytes> all = new ArrayList<>();
      for (SignerInformation signer : new CMSSignedData(parse(encoded)).getSignerInfos()) {
        byte[] attributes = signer.getEncodedSignedAttributes();
        all.add(
            new WithEvidence.SignedBytes(
                attributes == null ? content : Octets.of(attributes),
                Octets.of(signer.getSignature())));
      }
      return all;
    } catch (IOException | CMSException | RuntimeException | StackOverflowError e) {
      throw damaged();
    }
  }

  /**
   * Returns the PKCS#1 v1.5 signatures that are over the document itself, with their algorithms.
   */
  static Map<Octets, SignatureAlgorithm> withoutAttributes(byte[] encoded) {
    try {
      Map<Octets, SignatureAlgorithm> all = new LinkedHashMap<>();
      for (SignerInformation signer : new CMSSignedData(parse(encoded)).getSignerInfos()) {
        String hash = HASHES.get(signer.getDigestAlgOID());
        if (hash != null && signer.getSignedAttributes() == null) {
          all.put(
              Octets.of(signer.getSignature()),
              SignatureAlgorithm.valueOf("RSASSA_PKCS1_V1_5_" + hash));
        }
      }
      return all;
    } catch (IOException | CMSException | RuntimeException | StackOverflowError e) {
      throw damaged();
    }
  }

  /** Returns the name of the algorithm with which the key signed the document. */
  static String verify(byte[] encoded, Path document, PublicKey key) {
    boolean othersOnly = true;
    boolean weak = false;
    try {
      CMSSignedData data =
          new CMSSignedData(new CMSProcessableFile(document.toFile()), parse(encoded));
      for (SignerInformation signer : data.getSignerInfos()) {
        String hash = HASHES.get(signer.getDigestAlgOID());
        boolean pss =
            signer.getEncryptionAlgOID().equals(PKCSObjectIdentifiers.id_RSASSA_PSS.getId());
        if (hash != null && holds(signer, key)) {
          return switch (KeyType.of(key)) {
            case RSA -> (pss ? "RSASSA-PSS-" : "RSASSA-PKCS1-v1_5-") + hash;
            case ED25519 -> "Ed25519";
          };
        }
        weak |= hash == null;
        othersOnly &= namesAnotherKey(data, signer, key);
      }
      othersOnly &= data.getSignerInfos().size() > 0;
    } catch (IOException | CMSException | RuntimeException | StackOverflowError e) {
      // Bouncy Castle reports a wrong structure with many unchecked types, and recurses.
      throw damaged();
    }
    if (othersOnly) {
      throw new FormatException(
          FormatException.Kind.WRONG_KEY, "the CMS signature was made with another key");
    }
    throw bad(
        weak
            ? "its hash function is not accepted: ask for SHA-256"
            : "the document or the CMS signature was changed, or another key made it");
  }

  public static boolean holds(SignerInformation signer, PublicKey key) {
    try {
      return signer.verify(SignerVerifiers.of(signer).build(key));
    } catch (CMSException
        | OperatorCreationException
        | org.bouncycastle.operator.RuntimeOperatorException e) {
      return false;
    }
  }

  public static boolean namesAnotherKey(
      CMSSignedData data, SignerInformation signer, PublicKey key) {
    SubjectPublicKeyInfo own = SubjectPublicKeyInfo.getInstance(key.getEncoded());
    return data.getCertificates().getMatches(null).stream()
        .filter(signer.getSID()::match)
        .map(X509CertificateHolder::getSubjectPublicKeyInfo)
        .anyMatch(named -> !named.getPublicKeyData().equals(own.getPublicKeyData()));
  }

  private static ContentInfo parse(byte[] encoded) throws IOException {
    Matcher pem = PEM.matcher(FormatText.of(encoded));
    byte[] der =
        !isDer(encoded) && pem.find() ? Base64.getMimeDecoder().decode(pem.group(1)) : encoded;
    return ContentInfo.getInstance(ASN1Primitive.fromByteArray(der));
  }

  private static FormatException damaged() {
    return bad("the CMS signature is damaged or cut");
  }

  private static FormatException bad(String why) {
    return new FormatException(FormatException.Kind.BAD_SIGNATURE, why);
  }
}
