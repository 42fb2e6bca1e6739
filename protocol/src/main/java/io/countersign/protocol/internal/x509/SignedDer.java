package io.countersign.protocol.internal.x509;

import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.nio.ByteBuffer;
import java.security.PublicKey;
import java.util.Arrays;

/**
 * A finished certificate or CRL, split without parsing its parts, so that bytes from anybody can be
 * verified first.
 *
 * @param content the TBSCertificate or TBSCertList
 */
public record SignedDer(Octets content, Octets signature) {
  /**
   * @throws IllegalArgumentException if it does not have the three parts
   */
  public static SignedDer of(Octets der) {
    ByteBuffer parts = TbsCrl.next(der.asBuffer()).contents();
    ByteBuffer content = TbsCrl.next(parts).whole();
    TbsCrl.Value unusedAlgorithm = TbsCrl.next(parts);
    ByteBuffer bits = TbsCrl.next(parts).contents();
    return new SignedDer(copy(content), copy(bits.position(1)));
  }

  /** Returns true if the key signed it, with any of the ring's algorithms. */
  public boolean isBy(PublicKey key) {
    return Arrays.stream(SignatureAlgorithm.values())
        .anyMatch(algorithm -> MessageVerifier.verify(key, algorithm, content, signature));
  }

  private static Octets copy(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.get(bytes);
    return Octets.of(bytes);
  }
}
