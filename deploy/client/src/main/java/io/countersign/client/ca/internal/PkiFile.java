package io.countersign.client.ca.internal;

import io.countersign.deploy.config.internal.TextFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A kind of file that holds DER, or PEM as people pass it on: indented, quoted in a mail, wrapped
 * differently, with text around it, or without its BEGIN and END lines. Certificates may be in
 * PKCS#7.
 */
public enum PkiFile {
  CERTIFICATE("CERTIFICATE", "certificate", 1 << 20),
  REQUEST("CERTIFICATE REQUEST", "certificate request", 1 << 17),
  CRL("X509 CRL", "CRL", 12 << 20);

  private static final Pattern BOUNDARY =
      Pattern.compile("-----(BEGIN|END)\\s([A-Z0-9#\\s]{1,40})-----");
  private static final Pattern FILLER = Pattern.compile("[\\s\\h>\\u200b\\ufeff]+|\\\\[nr]");
  private static final String TRUSTED = "TRUSTED CERTIFICATE";
  private static final Set<String> CERTIFICATE_LABELS =
      Set.of("X509 CERTIFICATE", TRUSTED, "PKCS7", "PKCS #7 SIGNED DATA", "CMS");
  private static final int SEQUENCE = 0x30;
  private static final int PEM_COLUMNS = 64;

  private final String label;
  private final String noun;
  private final int maxBytes;

  PkiFile(String label, String noun, int maxBytes) {
    this.label = label;
    this.noun = noun;
    this.maxBytes = maxBytes;
  }

  /**
   * Returns the DER of each object of this kind in the file, at least one. It is not parsed.
   *
   * @throws IllegalArgumentException saying what the file holds instead
   */
  public List<byte[]> read(Path file) throws IOException {
    return parse(file, TextFile.bytes(file, maxBytes));
  }

  /** Like {@link #read}, for a file's bytes, with any text in UTF-8. */
  public List<byte[]> parse(Path file, byte[] bytes) {
    if (bytes.length > maxBytes) {
      throw new IllegalArgumentException(
          "%s is too large for a %s (limit: %d KiB)".formatted(file, noun, maxBytes >> 10));
    }
    List<byte[]> objects =
        isDer(bytes)
            ? DerFiles.split(bytes)
            : blocks(file, new String(bytes, StandardCharsets.UTF_8).replace('\u00a0', ' '));
    return this == CERTIFICATE ? unbundled(file, objects) : objects;
  }

  /** Only DER has a length octet above 0x7f after the tag, or one that fits the file exactly. */
  private static boolean isDer(byte[] bytes) {
    return bytes.length > 2
        && bytes[0] == SEQUENCE
        && (bytes[1] < 0 || bytes[1] == bytes.length - 2);
  }

  /** Goes by content, because Windows labels PKCS#7 as a certificate. */
  private static List<byte[]> unbundled(Path file, List<byte[]> objects) {
    List<byte[]> certificates = new ArrayList<>();
    objects.forEach(one -> certificates.addAll(DerFiles.bundled(one).orElse(List.of(one))));
    if (certificates.isEmpty()) {
      throw new IllegalArgumentException(
          file + " is PKCS#7 without certificates: export it again with the chain");
    }
    return certificates;
  }

  private static Optional<byte[]> bareBase64(String text) {
    try {
      return Optional.of(Base64.getDecoder().decode(FILLER.matcher(text).replaceAll("")))
          .filter(PkiFile::isDer);
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  public byte[] pem(byte[] der) {
    String body = Base64.getMimeEncoder(PEM_COLUMNS, new byte[] {'\n'}).encodeToString(der);
    return ("-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n")
        .getBytes(StandardCharsets.US_ASCII);
  }

  private List<byte[]> blocks(Path file, String text) {
    List<byte[]> found = new ArrayList<>();
    String other = "";
    Matcher boundary = BOUNDARY.matcher(text);
    while (boundary.find()) {
      String type = boundary.group(2).replaceAll("\\s+", " ").replaceFirst("^NEW ", "");
      if (!type.equals(label) && !(this == CERTIFICATE && CERTIFICATE_LABELS.contains(type))) {
        other = type;
        continue;
      }
      int start = boundary.end();
      if (!boundary.group(1).equals("BEGIN")
          || !boundary.find()
          || !boundary.group(1).equals("END")) {
        throw new IllegalArgumentException(
            "%s is incomplete: the BEGIN or END line of a %s is missing".formatted(file, noun));
      }
      try {
        String body = FILLER.matcher(text.substring(start, boundary.start())).replaceAll("");
        List<byte[]> objects = DerFiles.split(Base64.getDecoder().decode(body));
        // OpenSSL's own trust settings follow a trusted certificate.
        found.addAll(type.equals(TRUSTED) ? objects.subList(0, 1) : objects);
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException(
            "%s is damaged: its %s is not Base64. Get the file again".formatted(file, noun), e);
      }
    }
    if (found.isEmpty()) {
      bareBase64(text).map(DerFiles::split).ifPresent(found::addAll);
    }
    if (found.isEmpty()) {
      throw new IllegalArgumentException(
          other.isEmpty()
              ? "%s holds no %s in PEM, DER or Base64".formatted(file, noun)
              : "%s holds a PEM block of type %s, but no %s".formatted(file, other, noun));
    }
    return found;
  }
}
