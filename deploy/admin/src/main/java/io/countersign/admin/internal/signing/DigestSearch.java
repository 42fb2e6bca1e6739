package io.countersign.admin.internal.signing;

import io.countersign.client.internal.DocumentDigests;
import io.countersign.protocol.internal.text.MarkedText;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/**
 * Searches a text file for the digest of any of the given files, in hex or Base64. {@link
 * StaleFiles} uses it to find checksums that signing will invalidate. It ignores the text's syntax,
 * so it serves for checksum files, package indexes and attestations alike.
 */
final class DigestSearch {
  static final Map<Integer, String> BY_HEX_LENGTH =
      Map.of(32, "MD5", 40, "SHA-1", 56, "SHA-224", 64, "SHA-256", 96, "SHA-384", 128, "SHA-512");
  private static final Set<Integer> BASE64_LENGTHS = Set.of(43, 64, 86);
  private static final int SHORTEST_DIGEST = 32;
  private static final Pattern HEX = Pattern.compile("\\p{XDigit}{32,}+");
  private static final int LONGEST_WORD = 1 << 20;
  static final int MAX_BYTES = 64 << 20;
  static final int CHUNK_BYTES = 8192;

  private final Collection<Path> files;

  /**
   * The files by hash algorithm and digest. An algorithm is computed only once a text has a word of
   * its length.
   */
  private final Map<String, Map<String, Path>> digests = new HashMap<>();

  DigestSearch(Collection<Path> files) {
    this.files = files;
  }

  /** Returns the first of the files whose digest is in a text, which may be packed with gzip. */
  Optional<Path> firstIn(Path text) throws IOException {
    try (InputStream file = Files.newInputStream(text);
        InputStream in = text.toString().endsWith(".gz") ? new GZIPInputStream(file) : file) {
      return scan(in);
    } catch (ZipException | EOFException notGzip) {
      return Optional.empty();
    }
  }

  private Optional<Path> scan(InputStream in) throws IOException {
    byte[] chunk = in.readNBytes(CHUNK_BYTES);
    if (!isText(chunk)) {
      return Optional.empty();
    }
    StringBuilder word = new StringBuilder();
    for (int read = 0; chunk.length > 0 && read < MAX_BYTES; read += CHUNK_BYTES) {
      for (byte c : chunk) {
        if (c > 0
            && (Character.isLetterOrDigit(c) || c == '+' || c == '/')
            && word.length() < LONGEST_WORD) {
          word.append((char) c);
        } else if (c != 0) { // Skipping zeros reads the ASCII in UTF-16.
          Optional<Path> found =
              word.length() < SHORTEST_DIGEST ? Optional.empty() : inWord(word.toString());
          if (found.isPresent()) {
            return found;
          }
          word.setLength(0);
        }
      }
      chunk = in.readNBytes(CHUNK_BYTES);
    }
    return inWord(word.toString());
  }

  static boolean isText(byte[] head) {
    return MarkedText.isUtf16(ByteBuffer.wrap(head))
        || IntStream.range(0, head.length).allMatch(at -> head[at] != 0);
  }

  /** Returns the file whose digest is in a run of Base64 characters. */
  private Optional<Path> inWord(String word) throws IOException {
    Matcher hex = HEX.matcher(word);
    while (hex.find()) {
      Optional<Path> found = withDigest(hex.group().toLowerCase(Locale.ROOT));
      if (found.isPresent() || hex.group().equals(word)) {
        return found;
      }
    }
    if (BASE64_LENGTHS.contains(word.length())) {
      return withDigest(HexFormat.of().formatHex(Base64.getDecoder().decode(word)));
    }
    // A DSSE envelope holds its statement as a JSON object in Base64.
    return (word.startsWith("ey") || word.startsWith("ew")) && word.length() % 4 != 1
        ? scan(new ByteArrayInputStream(Base64.getDecoder().decode(word)))
        : Optional.empty();
  }

  private Optional<Path> withDigest(String hex) throws IOException {
    String hash = BY_HEX_LENGTH.get(hex.length());
    if (hash == null) {
      return Optional.empty();
    }
    Map<String, Path> known = digests.computeIfAbsent(hash, name -> new HashMap<>());
    if (known.isEmpty()) {
      for (Path file : files) {
        known.putIfAbsent(DocumentDigests.hash(hash, file).hex(), file);
      }
    }
    return Optional.ofNullable(known.get(hex));
  }
}
