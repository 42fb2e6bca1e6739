package io.countersign.client.internal.cms;

import io.countersign.client.FormatException;
import io.countersign.client.internal.format.DetachedSignatures;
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
import java.util.Collections;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.ASN1InputStream;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.cms.ContentInfo;
import org.bouncycastle.asn1.nist.NISTObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cms.CMSException;
import org.bouncycastle.cms.CMSProcessableFile;
import org.bouncycastle.cms.CMSSignedData;
import org.bouncycastle.cms.SignerId;
import org.bouncycastle.cms.SignerInformation;
import org.bouncycastle.operator.OperatorCreationException;

/** Parses and verifies SignedData from any signer: one or several joined, in DER or PEM. */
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
      throw DetachedSignatures.unsupported(
          "a detached CMS signature has at most 1 MiB", "use 'openssl cms -verify'");
    }
    return Files.readAllBytes(file);
  }

  /**
   * Returns each signer's RSA signature with the bytes that it is over.
   *
   * @param content what a signer without signed attributes has signed
   */
  public static List<WithEvidence.SignedBytes> signedBytes(byte[] encoded, Octets content) {
    List<SignerInformation> signers = signers(encoded);
    try {
      List<WithEvidence.SignedBytes> all = new ArrayList<>();
      for (SignerInformation signer : signers) {
        byte[] attributes = signer.getEncodedSignedAttributes();
        all.add(
            new WithEvidence.SignedBytes(
                attributes == null ? content : Octets.of(attributes),
                Octets.of(signer.getSignature()),
                hasUnsigned(signer, PKCSObjectIdentifiers.id_aa_signatureTimeStampToken)));
      }
      return all;
    } catch (IOException | RuntimeException | StackOverflowError e) {
      throw damaged();
    }
  }

  /** Returns true if a signer has an unsigned attribute of this type. */
  public static boolean hasUnsigned(SignerInformation signer, ASN1ObjectIdentifier type) {
    return signer.getUnsignedAttributes() != null
        && signer.getUnsignedAttributes().get(type) != null;
  }

  /**
   * Returns the PKCS#1 v1.5 signatures that are over the document itself, with their algorithms.
   */
  static Map<Octets, SignatureAlgorithm> withoutAttributes(byte[] encoded) {
    Map<Octets, SignatureAlgorithm> all = new LinkedHashMap<>();
    for (SignerInformation signer : signers(encoded)) {
      String hash = HASHES.get(signer.getDigestAlgOID());
      if (hash != null && signer.toASN1Structure().getAuthenticatedAttributes() == null) {
        all.put(
            Octets.of(signer.getSignature()),
            SignatureAlgorithm.valueOf("RSASSA_PKCS1_V1_5_" + hash));
      }
    }
    return all;
  }

  private static List<SignerInformation> signers(byte[] encoded) {
    List<ContentInfo> messages = parse(encoded);
    List<SignerInformation> all = new ArrayList<>();
    try {
      for (ContentInfo message : messages) {
        all.addAll(new CMSSignedData(message).getSignerInfos().getSigners());
      }
    } catch (CMSException | RuntimeException | StackOverflowError e) {
      throw damaged();
    }
    DetachedSignatures.requireWithinLimit(all.size());
    return all;
  }

  /** Returns the name of the algorithm with which the key signed the document. */
  static String verify(byte[] encoded, Path document, PublicKey key) {
    if (signers(encoded).isEmpty()) {
      throw DetachedSignatures.unsigned("the CMS message has no signer");
    }
    Map<SignerId, String> good = new LinkedHashMap<>();
    Set<SignerId> invalid = new HashSet<>();
    boolean otherHash = false;
    try {
      for (ContentInfo message : parse(encoded)) {
        CMSSignedData data = new CMSSignedData(new CMSProcessableFile(document.toFile()), message);
        for (SignerInformation signer : data.getSignerInfos()) {
          String hash = HASHES.get(signer.getDigestAlgOID());
          if (hash != null && holds(signer, key)) {
            good.putIfAbsent(signer.getSID(), algorithm(signer, hash, key));
          } else if (hash == null) {
            otherHash |= !namesAnotherKey(data, signer, key);
          } else if (!namesAnotherKey(data, signer, key)) {
            invalid.add(signer.getSID());
          }
        }
      }
    } catch (CMSException | RuntimeException | StackOverflowError e) {
      // Bouncy Castle reports a wrong structure with many unchecked types, and recurses.
      throw damaged();
    }
    if (!good.isEmpty() && Collections.disjoint(good.keySet(), invalid)) {
      return good.values().iterator().next();
    }
    if (!invalid.isEmpty()) {
      throw bad("the document or the CMS signature was changed, or another key made it");
    }
    throw otherHash
        ? DetachedSignatures.unsupportedHash()
        : new FormatException(
            FormatException.Kind.WRONG_KEY, "the CMS signature was made with another key");
  }

  private static String algorithm(SignerInformation signer, String hash, PublicKey key) {
    boolean pss = signer.getEncryptionAlgOID().equals(PKCSObjectIdentifiers.id_RSASSA_PSS.getId());
    return switch (KeyType.of(key)) {
      case RSA -> (pss ? "RSASSA-PSS-" : "RSASSA-PKCS1-v1_5-") + hash;
      case ED25519 -> "Ed25519";
    };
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

  static List<ContentInfo> parse(byte[] encoded) {
    String text = isDer(encoded) ? "" : FormatText.of(encoded);
    List<String> blocks = PEM.matcher(text).results().map(one -> one.group(1)).toList();
    DetachedSignatures.requireAllRead(text, blocks.size());
    List<ContentInfo> all = new ArrayList<>();
    try {
      for (byte[] der :
          blocks.isEmpty()
              ? List.of(encoded)
              : blocks.stream().map(Base64.getMimeDecoder()::decode).toList()) {
        ASN1InputStream in = new ASN1InputStream(der);
        do {
          all.add(ContentInfo.getInstance(Objects.requireNonNull(in.readObject())));
        } while (in.available() > 0);
      }
    } catch (IOException | RuntimeException | StackOverflowError e) {
      throw damaged();
    }
    return all;
  }

  private static FormatException damaged() {
    return bad("the CMS signature is damaged or cut");
  }

  private static FormatException bad(String why) {
    return new FormatException(FormatException.Kind.BAD_SIGNATURE, why);
  }
}
