package io.countersign.admin.internal.index;

import static io.countersign.admin.internal.index.IndexPaths.shown;

import io.countersign.admin.internal.index.StrictXml.Element;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.DigestInputStream;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import org.apache.commons.io.input.BoundedInputStream;
import org.apache.commons.io.input.CloseShieldInputStream;

/**
 * A file that {@code repomd.xml} names, in a {@code data} element.
 *
 * @param root the repository's directory, with its last slash
 */
record RepodataFile(String root, Element data, IndexFiles files) {
  static final String DIRECTORY = "repodata/";

  private static final Pattern NUMBER = Pattern.compile("\\d{1,18}");
  private static final Pattern HEX = Pattern.compile("\\p{XDigit}{32,128}");
  private static final Map<String, String> STRONG =
      Map.of("sha224", "SHA-224", "sha256", "SHA-256", "sha384", "SHA-384", "sha512", "SHA-512");

  /** Reads a file's content after unpacking. */
  @FunctionalInterface
  interface Reading<T> {
    T from(String path, InputStream content) throws IOException;
  }

  /**
   * A hash that repodata states.
   *
   * @param function Java's name
   */
  record Checksum(String function, String hex) {
    static Checksum of(String path, Element element) {
      String function = STRONG.get(element.attribute("type"));
      if (function == null) {
        throw new IndexException(
            "%s has a checksum that is missing or not SHA-2 ('%s'): ask for repodata from createrepo_c --checksum sha256"
                .formatted(shown(path), shown(element.attribute("type"))));
      }
      return new Checksum(function, RepodataFile.hex(path, element.text()));
    }
  }

  /** Counts and hashes one form of the file as it is read. */
  private static final class Measured {
    private final Checksum stated;
    private final OptionalLong size;
    private final BoundedInputStream counted;
    private final DigestInputStream stream;

    Measured(InputStream in, Checksum stated, OptionalLong size) throws IOException {
      this.stated = stated;
      this.size = size;
      long most = Math.min(size.orElse(Unpacker.MAX_BYTES), Unpacker.MAX_BYTES);
      counted = BoundedInputStream.builder().setInputStream(in).setMaxCount(most + 1).get();
      stream = new DigestInputStream(counted, Hashes.start(stated.function()));
    }

    void requireStated(String path, String element) throws IOException {
      stream.transferTo(OutputStream.nullOutputStream());
      if (counted.getCount() > Unpacker.MAX_BYTES
          || counted.getCount() != size.orElse(counted.getCount())
          || !HexFormat.of().formatHex(stream.getMessageDigest().digest()).equals(stated.hex())) {
        throw new IndexException(
            "%s does not have the %s that repomd.xml states: copy the whole of repodata again, or ask for a new one"
                .formatted(shown(path), element));
      }
    }
  }

  String type() {
    return data.attribute("type");
  }

  /**
   * Returns the file's path, and refuses one outside {@code repodata}, because an approver takes
   * only that directory from the requester.
   */
  String path() {
    String path = location(repomd(), data);
    if (!path.startsWith(DIRECTORY)) {
      throw malformed(repomd(), "names %s, which is outside repodata".formatted(shown(path)));
    }
    return root + path;
  }

  private String repomd() {
    return root + DIRECTORY + "repomd.xml";
  }

  InputStream open() throws IOException {
    String path = path();
    return files.open(path).orElseThrow(() -> missing(path));
  }

  /**
   * Reads the file once, and checks its sizes and hashes, packed and unpacked.
   *
   * @param in from {@link #open}; it stays open
   */
  <T> T read(InputStream in, Reading<T> reading) throws IOException {
    String path = path();
    Measured packed = new Measured(in, Checksum.of(repomd(), data.child("checksum")), size("size"));
    T result;
    try {
      result = unpack(path, CloseShieldInputStream.wrap(packed.stream), reading);
    } catch (IndexException e) {
      // Another file than the stated one explains any other fault.
      packed.requireStated(path, "checksum and size");
      throw e;
    }
    packed.requireStated(path, "checksum and size");
    return result;
  }

  private <T> T unpack(String path, InputStream packed, Reading<T> reading) throws IOException {
    try (InputStream in = Unpacker.open(path, packed, Unpacker.MAX_BYTES)) {
      Element checksum = data.child("open-checksum");
      if (!checksum.isPresent()) {
        return reading.from(path, in);
      }
      Measured plain = new Measured(in, Checksum.of(repomd(), checksum), size("open-size"));
      T result = reading.from(path, plain.stream);
      plain.requireStated(path, "open-checksum and open-size");
      return result;
    }
  }

  private OptionalLong size(String name) {
    Element size = data.child(name);
    return size.isPresent() ? OptionalLong.of(number(repomd(), size.text())) : OptionalLong.empty();
  }

  private IndexException missing(String path) {
    return IndexException.missing(
        "repomd.xml names %s, which is missing: copy the whole of the repodata that is to be signed"
            .formatted(shown(path)));
  }

  /** Returns the path in an element's {@code location}, from the repository's directory. */
  static String location(String path, Element parent) {
    String href = parent.child("location").attribute("href");
    if (href.isEmpty()) {
      throw malformed(path, "has an entry without a location");
    }
    if (href.contains("://")) {
      throw IndexPaths.leaves(href);
    }
    return IndexPaths.normal(href);
  }

  static long number(String path, String text) {
    if (!NUMBER.matcher(text).matches()) {
      throw malformed(path, "has '%s' in place of a number".formatted(shown(text)));
    }
    return Long.parseLong(text);
  }

  static String hex(String path, String text) {
    if (!HEX.matcher(text).matches()) {
      throw malformed(path, "has '%s' in place of a hash".formatted(shown(text)));
    }
    return text.toLowerCase(Locale.ROOT);
  }

  static IndexException malformed(String path, String problem) {
    return new IndexException(
        "%s %s: ask for repodata as createrepo_c writes it".formatted(shown(path), problem));
  }
}
