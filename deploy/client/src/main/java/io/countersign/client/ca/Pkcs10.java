package io.countersign.client.ca;

import io.countersign.client.ca.internal.DerFiles;
import io.countersign.client.ca.internal.NameText;
import io.countersign.protocol.internal.x509.SignedDer;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.OutputStream;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.Signature;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.ASN1BitString;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.ASN1Set;
import org.bouncycastle.asn1.ASN1TaggedObject;
import org.bouncycastle.asn1.pkcs.Attribute;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.operator.ContentVerifier;
import org.bouncycastle.operator.DefaultAlgorithmNameFinder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentVerifierProviderBuilder;

/**
 * The fields of a certificate request (RFC 2986). Bouncy Castle's own class verifies a new encoding
 * of them, which is not what appliances sign, and refuses an empty list of extensions.
 *
 * @param signed the bytes that the signature may cover: as they came, and in DER
 */
record Pkcs10(
    X500Name subject,
    SubjectPublicKeyInfo key,
    List<Attribute> attributes,
    List<Octets> signed,
    AlgorithmIdentifier algorithm,
    Octets signature) {

  /**
   * @throws IllegalArgumentException saying what the bytes are instead
   */
  static Pkcs10 parse(byte[] der) {
    Optional<DerFiles.Kind> other = DerFiles.kind(der).filter(k -> k != DerFiles.Kind.REQUEST);
    if (other.isPresent()) {
      throw new IllegalArgumentException(
          "it is %s, not a PKCS#10 certificate request: make one with 'openssl req -new', or on Windows with RequestType = PKCS10"
              .formatted(other.get().noun()));
    }
    try {
      ASN1Sequence outer = ASN1Sequence.getInstance(der);
      ASN1Sequence info = ASN1Sequence.getInstance(outer.getObjectAt(0));
      if (outer.size() != 3 || info.size() < 3 || !(info.getObjectAt(0) instanceof ASN1Integer)) {
        throw new IllegalArgumentException("it has other fields");
      }
      List<Attribute> attributes = new ArrayList<>();
      if (info.size() > 3) {
        ASN1TaggedObject all = ASN1TaggedObject.getInstance(info.getObjectAt(3));
        for (ASN1Encodable one : ASN1Set.getInstance(all, false)) {
          attributes.add(Attribute.getInstance(one));
        }
      }
      return new Pkcs10(
          X500Name.getInstance(info.getObjectAt(1)),
          SubjectPublicKeyInfo.getInstance(info.getObjectAt(2)),
          attributes,
          encodings(der, info),
          AlgorithmIdentifier.getInstance(outer.getObjectAt(1)),
          Octets.of(ASN1BitString.getInstance(outer.getObjectAt(2)).getOctets()));
    } catch (RuntimeException | StackOverflowError e) {
      // Bouncy Castle reports a wrong structure with many unchecked types, and recurses.
      throw new IllegalArgumentException(
          "it is not a PKCS#10 certificate request, or is damaged (%s): get the file again"
              .formatted(NameText.cause(e)),
          e);
    }
  }

  private static List<Octets> encodings(byte[] der, ASN1Sequence info) {
    Octets canonical = Octets.of(Der.of(info));
    try {
      return List.of(SignedDer.of(Octets.of(der)).content(), canonical);
    } catch (IllegalArgumentException indefiniteLength) {
      return List.of(canonical);
    }
  }

  /**
   * @throws IllegalArgumentException unless the key signed the request
   */
  void requireSignedBy(PublicKey signer) {
    for (Octets content : signed) {
      if (verifiesAsEcdsa(signer, content) || verifies(verifier(signer), content)) {
        return;
      }
    }
    throw new IllegalArgumentException(
        signed.size() == 1
            ? "the request is not in DER, and its signature does not verify over DER: ask for one"
                + " with definite lengths"
            : "the request's signature does not verify, so it was altered or made with another key."
                + " Ask for a new one");
  }

  /** The usual case, for which Bouncy Castle's verifier would also compute a raw verification. */
  private boolean verifiesAsEcdsa(PublicKey signer, Octets content) {
    if (!algorithm.getAlgorithm().equals(X9ObjectIdentifiers.ecdsa_with_SHA256)) {
      return false;
    }
    try {
      Signature ecdsa = Signature.getInstance("SHA256withECDSA");
      ecdsa.initVerify(signer);
      ecdsa.update(content.toByteArray());
      return ecdsa.verify(signature.toByteArray());
    } catch (GeneralSecurityException | RuntimeException e) {
      return false;
    }
  }

  private boolean verifies(ContentVerifier verifier, Octets content) {
    try {
      try (OutputStream out = verifier.getOutputStream()) {
        out.write(content.toByteArray());
      }
      return verifier.verify(signature.toByteArray());
    } catch (IOException | RuntimeException malformedSignature) {
      return false;
    }
  }

  private ContentVerifier verifier(PublicKey signer) {
    JcaContentVerifierProviderBuilder builder = new JcaContentVerifierProviderBuilder();
    try {
      return builder.build(signer).get(algorithm);
    } catch (OperatorCreationException | RuntimeException unknownToTheJdk) {
      // Such as PSS, under the names that the builder uses. This provider is slow to load.
      builder.setProvider(new BouncyCastleProvider());
    }
    try {
      return builder.build(signer).get(algorithm);
    } catch (OperatorCreationException | RuntimeException e) {
      throw new IllegalArgumentException(
          "the request is signed with %s, which is unknown or does not fit its key: ask for one that is signed with SHA-256"
              .formatted(new DefaultAlgorithmNameFinder().getAlgorithmName(algorithm)),
          e);
    }
  }
}
