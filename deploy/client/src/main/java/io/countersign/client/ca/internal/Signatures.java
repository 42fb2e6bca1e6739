package io.countersign.client.ca.internal;

import io.countersign.protocol.internal.x509.SignedDer;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.security.PublicKey;
import org.bouncycastle.asn1.ASN1BitString;
import org.bouncycastle.asn1.ASN1InputStream;
import org.bouncycastle.asn1.ASN1Sequence;

/** Verifies certificates, CRLs and basic OCSP responses, which begin with the same three fields. */
public final class Signatures {
  private Signatures() {}

  /** Returns true if the key signed the object, with any of the ring's algorithms. */
  public static boolean isSignedBy(PublicKey publicKey, byte[] der) {
    byte[] toBeSigned;
    Octets signature;
    try {
      ASN1Sequence parts = lazySequence(der);
      toBeSigned = parts.getObjectAt(0).toASN1Primitive().getEncoded();
      signature = Octets.of(ASN1BitString.getInstance(parts.getObjectAt(2)).getOctets());
    } catch (IOException | RuntimeException e) {
      // Bouncy Castle reports a wrong structure with many unchecked types.
      return false;
    }
    return new SignedDer(Octets.of(toBeSigned), signature).isBy(publicKey);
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
