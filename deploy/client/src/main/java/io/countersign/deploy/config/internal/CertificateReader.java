package io.countersign.deploy.config.internal;

import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;

/** Reads X.509 certificates from PEM or DER files. */
public final class CertificateReader {
  private static final int MAX_BYTES = 256 * 1024;

  private CertificateReader() {}

  /**
   * Returns the DER encoding of each certificate in the file, in order.
   *
   * @throws IOException if the file holds no certificate, or anything else
   */
  public static List<Octets> read(Path file) throws IOException {
    return read(file.toString(), TextFile.bytes(file, MAX_BYTES));
  }

  /** As {@link #read(Path)}, for a file's content and the name by which errors call it. */
  public static List<Octets> read(String file, byte[] bytes) throws IOException {
    if (bytes.length > MAX_BYTES) {
      throw new IOException(file + " is too long to be certificates");
    }
    try (InputStream in = new ByteArrayInputStream(bytes)) {
      List<Octets> read = new ArrayList<>();
      for (Certificate one : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
        read.add(Octets.of(one.getEncoded()));
      }
      if (read.isEmpty()) {
        throw new IOException(file + " has no certificate");
      }
      return read;
    } catch (CertificateException e) {
      throw new IOException(file + " is not a certificate: " + Causes.of(e), e);
    } catch (StackOverflowError e) { // The JDK recurses once for each level of BER.
      throw new IOException(file + " is not a certificate: it is nested too deeply");
    }
  }
}
