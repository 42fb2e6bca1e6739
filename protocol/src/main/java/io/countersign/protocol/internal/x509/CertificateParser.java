package io.countersign.protocol.internal.x509;

import java.io.ByteArrayInputStream;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;

/**
 * A parser of X.509 certificates that needs only the JDK. Nearly every command reads certificates,
 * and Bouncy Castle's signed jar is slow to open.
 */
public final class CertificateParser {
  private static final byte INDEFINITE_LENGTH = (byte) 0x80;

  private CertificateParser() {}

  /**
   * Parses the first certificate of the bytes.
   *
   * @throws CertificateException if it is malformed
   */
  public static X509Certificate parse(byte[] encoded) throws CertificateException {
    // The JDK recurses for each nested value of indefinite length, until the stack overflows.
    if (encoded.length > 1 && encoded[1] == INDEFINITE_LENGTH) {
      throw new CertificateException("it is not in DER");
    }
    return (X509Certificate)
        CertificateFactory.getInstance("X.509")
            .generateCertificate(new ByteArrayInputStream(encoded));
  }
}
