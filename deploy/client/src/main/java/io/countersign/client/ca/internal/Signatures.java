package io.countersign.client.ca.internal;

import io.countersign.protocol.internal.inventory.FinishedSshCertificate;
import io.countersign.protocol.internal.ssh.SshEncoding;
import io.countersign.protocol.internal.x509.MessageVerifier;
import io.countersign.protocol.internal.x509.SignedDer;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.PublicKey;
import java.util.Map;
import java.util.Optional;
import org.bouncycastle.asn1.ASN1BitString;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1InputStream;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.DERSequenceGenerator;
import org.bouncycastle.util.Arrays;

/**
 * Verifies what a CA signs. X.509 certificates, CRLs and basic OCSP responses begin with the same
 * three fields.
 */
public final class Signatures {
  private static final Map<SignatureAlgorithm, String> SSH_ALGORITHMS =
      Map.of(
          SignatureAlgorithm.ED25519, SshEncoding.ED25519,
          SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, "rsa-sha2-256",
          SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA512, "rsa-sha2-512");

  private Signatures() {}

  /** Returns true if the key signed the object, with any of the ring's algorithms. */
  public static boolean isSignedBy(PublicKey publicKey, byte[] der) {
    return verified(publicKey, der).isPresent();
  }

  /**
   * Returns a certificate or CRL that the key signed, encoded again from its signed part and its
   * signature. The signature covers neither the algorithm beside it nor further fields.
   */
  public static Optional<Octets> rebuilt(PublicKey publicKey, byte[] der) {
    return verified(publicKey, der).flatMap(Signatures::encoded);
  }

  /** As {@link #rebuilt}, for an OpenSSH certificate. */
  static Optional<Octets> rebuiltSsh(PublicKey publicKey, Octets certificate) {
    FinishedSshCertificate read = FinishedSshCertificate.read(certificate);
    return SSH_ALGORITHMS.entrySet().stream()
        .filter(one ->
            MessageVerifier.verify(publicKey, one.getKey(), read.content(), read.signature()))
        .findAny()
        .map(one -> one.getValue().getBytes(StandardCharsets.US_ASCII))
        .map(name -> SshEncoding.strings(SshEncoding.strings(name, read.signature().toByteArray())))
        .map(signature -> Octets.of(Arrays.concatenate(read.content().toByteArray(), signature)));
  }

  /** Takes the algorithm from the signed part, where it is the first sequence. */
  private static Optional<Octets> encoded(SignedDer signed) {
    byte[] content = signed.content().toByteArray();
    try {
      for (ASN1Encodable field : lazySequence(content)) {
        if (field instanceof ASN1Sequence algorithm) {
          ByteArrayOutputStream out = new ByteArrayOutputStream();
          DERSequenceGenerator whole = new DERSequenceGenerator(out);
          whole.getRawOutputStream().write(content);
          whole.addObject(algorithm);
          whole.addObject(new DERBitString(signed.signature().toByteArray()));
          whole.close();
          return Optional.of(Octets.of(out.toByteArray()));
        }
      }
      return Optional.empty();
    } catch (IOException | RuntimeException e) {
      // The key signed something else. Bouncy Castle reports that with many unchecked types.
      return Optional.empty();
    }
  }

  private static Optional<SignedDer> verified(PublicKey publicKey, byte[] der) {
    byte[] toBeSigned;
    Octets signature;
    try {
      ASN1Sequence parts = lazySequence(der);
      toBeSigned = parts.getObjectAt(0).toASN1Primitive().getEncoded();
      signature = Octets.of(ASN1BitString.getInstance(parts.getObjectAt(2)).getOctets());
    } catch (IOException | RuntimeException e) {
      // Bouncy Castle reports a wrong structure with many unchecked types.
      return Optional.empty();
    }
    return Optional.of(new SignedDer(Octets.of(toBeSigned), signature))
        .filter(one -> one.isBy(publicKey));
  }

  /** Reads a sequence whose elements are parsed only when used, which keeps a large CRL small. */
  private static ASN1Sequence lazySequence(byte[] der) throws IOException {
    try (ASN1InputStream in = new ASN1InputStream(der, /* lazyEvaluate= */ true)) {
      if (in.readObject() instanceof ASN1Sequence sequence && in.read() < 0) {
        return sequence;
      }
      throw new IOException("not one ASN.1 sequence");
    }
  }
}
