package io.countersign.deploy.local;

import io.countersign.deploy.config.internal.CertificateReader;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/** X.509 certificates as files {@code NAME.pem}. */
public final class CertificateFiles {
  private static final Base64.Encoder LINES =
      Base64.getMimeEncoder(64, "\n".getBytes(StandardCharsets.US_ASCII));

  private CertificateFiles() {}

  /**
   * All certificates of a file, PEM or DER, in its order.
   *
   * @throws IOException if there is none, or something else
   */
  public static List<Octets> read(Path file) throws IOException {
    return CertificateReader.read(file);
  }

  /**
   * @param folder made if it is missing
   * @param certificates DER, by name
   */
  public static void write(Path folder, Map<String, Octets> certificates) throws IOException {
    PrivateFiles.folder(folder);
    for (Map.Entry<String, Octets> one : certificates.entrySet()) {
      PrivateFiles.replace(
          folder.resolve(one.getKey() + ".pem"),
          "-----BEGIN CERTIFICATE-----\n"
              + LINES.encodeToString(one.getValue().toByteArray())
              + "\n-----END CERTIFICATE-----\n");
    }
  }
}
