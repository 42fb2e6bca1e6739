package io.countersign.admin.internal.file;

import io.countersign.client.ca.internal.PkiFile;
import io.countersign.deploy.config.internal.TextFile;
import io.countersign.protocol.internal.x509.Certificates;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the public keys for {@code --subject-key} from a file of keys, certificates or certificate
 * requests, of any algorithm.
 */
public final class SubjectKeyFile {
  private static final int MAX_BYTES = 1 << 20;
  private static final Pattern KEY_OR_REQUEST =
      Pattern.compile("-----BEGIN (?:(RSA )?PUBLIC KEY|(?:NEW )?CERTIFICATE REQUEST)-----([^-]*)");
  private static final Pattern CERTIFICATES =
      Pattern.compile("-----BEGIN ((X509 |TRUSTED )?CERTIFICATE|PKCS7)-----");

  private SubjectKeyFile() {}

  /**
   * Returns the {@code SubjectPublicKeyInfo} of each key. A CA certificate is skipped, unless the
   * file holds only CA certificates and none that this CA issued.
   *
   * @throws IllegalArgumentException if one cannot be read
   */
  public static List<byte[]> read(Path file) throws IOException {
    byte[] bytes = TextFile.bytes(file, MAX_BYTES);
    if (bytes.length > MAX_BYTES) {
      throw new IllegalArgumentException(file + " is larger than 1 MiB: split it");
    }
    String text = new String(bytes, StandardCharsets.ISO_8859_1);
    // Do not search a binary file for PEM blocks: DER may embed the text of another key.
    boolean binary = PublicKeyFile.BINARY.matcher(text).find();
    List<byte[]> keys = binary ? new ArrayList<>() : keysAndRequests(file, text);
    List<X509Certificate> certificates = List.of();
    try {
      certificates =
          PkiFile.CERTIFICATE.parse(file, bytes).stream()
              .map(der -> certificate(file, der))
              .toList();
    } catch (IllegalArgumentException none) {
      if (!binary && CERTIFICATES.matcher(text).find()) {
        throw none;
      }
    }
    boolean onlyCas = keys.isEmpty() && certificates.stream().allMatch(SubjectKeyFile::isCa);
    for (X509Certificate one : certificates) {
      if ((onlyCas || !isCa(one))
          && certificates.stream().noneMatch(other -> isIssuerOf(one, other))) {
        keys.add(one.getPublicKey().getEncoded());
      }
    }
    return keys.isEmpty() ? List.of(singleKey(file, bytes)) : keys;
  }

  private static List<byte[]> keysAndRequests(Path file, String text) {
    List<byte[]> keys = new ArrayList<>();
    for (Matcher block = KEY_OR_REQUEST.matcher(text); block.find(); ) {
      try {
        byte[] der = Base64.getMimeDecoder().decode(block.group(2).replaceAll("\\\\[nr]", ""));
        keys.add(
            block.group(1) == null
                ? KeyStructures.encodedKeyInfo(der)
                : KeyFactory.getInstance("RSA")
                    .generatePublic(KeyStructures.fromDer(der))
                    .getEncoded());
      } catch (IOException | GeneralSecurityException | RuntimeException | StackOverflowError e) {
        // The ASN.1 library throws many unchecked exception types for unexpected structures.
        throw new IllegalArgumentException(file + " has a damaged key or request: get it again", e);
      }
    }
    return keys;
  }

  private static X509Certificate certificate(Path file, byte[] der) {
    try {
      return Certificates.read(Octets.of(der));
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException(file + " has a damaged certificate: get it again", e);
    }
  }

  private static byte[] singleKey(Path file, byte[] bytes) throws IOException {
    try {
      return KeyStructures.encodedKeyInfo(bytes);
    } catch (IOException | RuntimeException | StackOverflowError anotherForm) {
      return PublicKeyFile.read(file).getEncoded();
    }
  }

  private static boolean isCa(X509Certificate certificate) {
    return certificate.getBasicConstraints() >= 0;
  }

  private static boolean isIssuerOf(X509Certificate issuer, X509Certificate other) {
    return !issuer.getPublicKey().equals(other.getPublicKey())
        && issuer.getSubjectX500Principal().equals(other.getIssuerX500Principal());
  }
}
