package io.countersign.client.internal.rpm;

import io.countersign.client.FormatException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * The fields of a package's signed header.
 *
 * @param version {@code [EPOCH:]VERSION-RELEASE}
 * @param architecture {@code src} for a source package
 * @param payloadSha256 in hexadecimal; rpm writes it from release 4.14 on
 * @param format the version of the package format, 4 or 6
 */
public record RpmHeader(
    String name, String version, String architecture, Optional<String> payloadSha256, long format) {
  static final int REGION = 63;
  private static final int NAME = 1000;
  private static final int VERSION = 1001;
  private static final int RELEASE = 1002;
  private static final int EPOCH = 1003;
  private static final int ARCH = 1022;
  static final int SOURCE_RPM = 1044;
  private static final int SOURCE_PACKAGE = 1106;
  private static final int PAYLOAD_SHA256 = 5092;
  private static final int FORMAT = 5114;

  /** Returns empty unless the bytes are exactly one header. */
  public static Optional<RpmHeader> of(byte[] bytes) {
    try {
      return Optional.of(parse(bytes));
    } catch (FormatException somethingElse) {
      return Optional.empty();
    }
  }

  /** Returns the header with which a file begins. rpmsign may send the payload after it. */
  public static Optional<RpmHeader> atStartOf(Path file) throws IOException {
    try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
      in.mark(TagTable.ROW);
      long length = TagTable.length(in.readNBytes(TagTable.ROW));
      in.reset();
      return length > RpmPackage.MOST_HEADER_MIB * 1024L * 1024
          ? Optional.empty()
          : of(in.readNBytes((int) length));
    } catch (FormatException somethingElse) {
      return Optional.empty();
    }
  }

  static RpmHeader parse(byte[] bytes) {
    TagTable tags = new TagTable(bytes, REGION);
    String epoch = tags.number(EPOCH).map(number -> number + ":").orElse("");
    return new RpmHeader(
        word(tags, NAME, "name"),
        epoch + word(tags, VERSION, "version") + "-" + word(tags, RELEASE, "release"),
        tags.has(SOURCE_PACKAGE) && !tags.has(SOURCE_RPM)
            ? "src"
            : word(tags, ARCH, "architecture"),
        tags.text(PAYLOAD_SHA256, TagTable.STRINGS).filter(hex -> hex.length() == 64),
        tags.number(FORMAT).orElse(4L));
  }

  private static String word(TagTable tags, int tag, String noun) {
    return tags.text(tag, TagTable.STRING)
        .filter(text -> text.matches("[!-~&&[^\"\\\\]]{1,200}"))
        .orElseThrow(
            () -> new FormatException("its " + noun + " is missing or not one plain word"));
  }

  /** Returns the parameters that a request's subject states of the package. */
  public Map<String, String> facts() {
    return Map.of("package", name, "version", version, "architecture", architecture);
  }

  /** Returns the name that rpmbuild gives the package's file, which has no epoch. */
  public String fileName() {
    return name + "-" + version.substring(version.indexOf(':') + 1) + "." + architecture + ".rpm";
  }

  /** Returns the package's full name, as dnf prints it. */
  public String label() {
    return name + "-" + version + "." + architecture;
  }
}
