package io.countersign.client.internal.cms;

import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Certificate;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** A throw-away key that stands in for the ring's in a trial. An EC key is quick to make. */
public final class TrialSigner {
  private final KeyPair pair;

  public TrialSigner() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(256);
      pair = generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has P-256", e);
    }
  }

  public PublicKey publicKey() {
    return pair.getPublic();
  }

  /** Returns a detached SignedData without signed attributes, as a JAR holds it. */
  public byte[] sign(byte[] content, Optional<String> timestampUrl) throws IOException {
    ContentSigner signer = signer();
    signer.getOutputStream().write(content);
    Octets signature = Octets.of(signer.getSignature());
    return SignedDataWriter.write(
        List.of(certificate()),
        SignedDataWriter.hash("SHA-256"),
        signer.getAlgorithmIdentifier(),
        null,
        signature,
        SignedDataWriter.timeStamp(
            timestampUrl, PKCSObjectIdentifiers.id_aa_signatureTimeStampToken, signature));
  }

  private Certificate certificate() {
    X500Name name = new X500Name("CN=Trial");
    Instant now = Instant.now();
    return new JcaX509v3CertificateBuilder(
            name,
            BigInteger.ONE,
            Date.from(now.minus(Duration.ofDays(1))),
            Date.from(now.plus(Duration.ofDays(1))),
            name,
            publicKey())
        .build(signer())
        .toASN1Structure();
  }

  private ContentSigner signer() {
    try {
      return new JcaContentSignerBuilder("SHA256withECDSA").build(pair.getPrivate());
    } catch (OperatorCreationException e) {
      throw new IllegalStateException("every JDK has ECDSA", e);
    }
  }
}
