package io.countersign.admin.internal.file;

import io.countersign.deploy.config.internal.CertificateReader;
import io.countersign.protocol.internal.x509.Certificates;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Splits a text that holds several public keys: PEM blocks, or lines of OpenSSH or minisign. */
public final class JoinedKeys {
  private static final Pattern LINE =
      Pattern.compile(
          "(?<![^\\r\\n])[ \\t\\xef\\xbb\\xbf]*+((?:ssh|ecdsa|sk)-\\S++[ \\t]++AAAA\\S++|RW[A-Za-z0-9+/]{54}(?!\\S))");

  private JoinedKeys() {}

  /**
   * Returns each key as {@link PublicKeyFile} reads it, or none for another kind of file. The
   * issuers in a chain are left out: whoever names a chain means its subject.
   */
  public static List<byte[]> split(byte[] content) {
    String text = new String(content, StandardCharsets.ISO_8859_1);
    if (PublicKeyFile.BINARY.matcher(text).find()
        || text.stripLeading().startsWith("{")
        || PublicKeyFile.isOpenPgp(content)) {
      return List.of();
    }
    List<String> keys = new ArrayList<>();
    for (MatchResult block :
        PublicKeyFile.PEM.matcher(CertificateReader.alignedPem(content)).results().toList()) {
      if (keys.isEmpty() || !mayIssue(block)) {
        keys.add(block.group().strip());
      }
    }
    // The printed fields of a certificate may spell another key.
    if (keys.stream().noneMatch(key -> key.contains("CERTIFICATE"))) {
      LINE.matcher(PublicKeyFile.PEM.matcher(text).replaceAll(""))
          .results()
          .forEach(line -> keys.add(line.group(1)));
    }
    return keys.stream().distinct().map(key -> key.getBytes(StandardCharsets.ISO_8859_1)).toList();
  }

  private static boolean mayIssue(MatchResult block) {
    if (!block.group().contains("CERTIFICATE-")) {
      return false;
    }
    try {
      X509Certificate certificate =
          Certificates.read(Octets.of(Base64.getMimeDecoder().decode(block.group(1))));
      return certificate.getVersion() < 3 || certificate.getBasicConstraints() >= 0;
    } catch (GeneralSecurityException | IllegalArgumentException unreadable) {
      return true;
    }
  }
}
