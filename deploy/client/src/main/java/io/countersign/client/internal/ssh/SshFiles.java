package io.countersign.client.internal.ssh;

import io.countersign.deploy.config.internal.TextFile;
import io.countersign.protocol.internal.ssh.SshCertificate;
import io.countersign.protocol.internal.ssh.SshEncoding;
import io.countersign.protocol.internal.x509.SignedDer;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.PublicKey;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The reader of OpenSSH's public keys and certificates: one line, or the form of RFC 4716 that
 * PuTTY writes.
 */
public final class SshFiles {
  private static final int MAX_BYTES = 128 * 1024;
  private static final Pattern LINE =
      Pattern.compile("(?m)^\\h*+(?:ssh|ecdsa|sk)-\\S++\\h++(AAAA[\\w+/=]++)");
  private static final Pattern BLOCK =
      Pattern.compile("(?m)^(AAAA[\\w+/=\\s]++)---- END SSH2 PUBLIC KEY");

  private SshFiles() {}

  /**
   * Returns the one encoded key or certificate in a file.
   *
   * @throws IllegalArgumentException if it has none or several
   */
  public static Octets read(Path file) throws IOException {
    byte[] bytes = TextFile.bytes(file, MAX_BYTES);
    if (bytes.length > MAX_BYTES) {
      throw new IllegalArgumentException(file + " has more than 128 KiB: give one .pub file");
    }
    String text = new String(bytes, StandardCharsets.UTF_8);
    List<String> found =
        (text.contains("---- BEGIN SSH2") ? BLOCK : LINE)
            .matcher(text)
            .results()
            .map(one -> one.group(1))
            .toList();
    if (found.size() != 1) {
      throw new IllegalArgumentException(
          "%s holds %s: give one .pub file"
              .formatted(
                  file,
                  text.contains("PRIVATE KEY")
                      ? "a private key"
                      : found.size() + " OpenSSH keys or certificates"));
    }
    try {
      Octets blob = Octets.of(Base64.getMimeDecoder().decode(found.get(0)));
      String unusedType = SshEncoding.text(blob.asBuffer());
      return blob;
    } catch (IllegalArgumentException | BufferUnderflowException e) {
      throw new IllegalArgumentException(file + " is damaged or cut: get it again", e);
    }
  }

  /**
   * Returns the serial number of the certificate in a file.
   *
   * @throws IllegalArgumentException unless the key signed it
   */
  public static BigInteger serial(Path file, PublicKey authority) throws IOException {
    ByteBuffer in = read(file).asBuffer();
    try {
      SshCertificate certificate = SshCertificate.read(in);
      ByteBuffer signature = ByteBuffer.wrap(SshEncoding.string(in));
      String unusedAlgorithm = SshEncoding.text(signature);
      if (!new SignedDer(Octets.of(certificate.encode()), Octets.of(SshEncoding.string(signature)))
          .isBy(authority)) {
        throw new IllegalArgumentException("this key did not issue it: name its CA with --key");
      }
      return new BigInteger(Long.toUnsignedString(certificate.serial()));
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException(file + " is damaged or cut: get it again", e);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(file + ": " + e.getMessage(), e);
    }
  }
}
