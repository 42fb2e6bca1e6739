package io.countersign.admin.internal.signing;

import io.countersign.admin.internal.index.ChecksumLine;
import io.countersign.admin.internal.index.ChecksumLine.Form;
import io.countersign.client.internal.format.FormatText;
import io.countersign.protocol.internal.subject.SignedPath;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/**
 * A text that may list files with their digests, such as {@code SHA256SUMS}, {@code repomd.xml} or
 * {@code Release}. Not thread-safe.
 */
final class IndexText {
  private static final Pattern SEPARATORS = Pattern.compile("[\\s/\\\\\"'<>()\\[\\]*,:=]+");

  /**
   * Ends the record of one file: a stanza of apt, an element of dnf, or an item of YAML or JSON.
   */
  private static final Pattern RECORD_END =
      Pattern.compile("\\n\\s*\\n|</(?:data|package)>|\\n\\s*- |\\}\\s*,\\s*\\{");

  /** A SHA-256 or SHA-512 in hex or Base64. */
  private static final Pattern STRONG_DIGEST =
      Pattern.compile("\\p{XDigit}{64,128}+|[A-Za-z0-9+/]{86}==|[A-Za-z0-9+/]{43}=");

  /** The names of lists whose digests have the lengths of SHA-2, and another algorithm. */
  private static final Pattern OTHER_HASH =
      Pattern.compile("(?i)(.*[^a-z0-9])?(b[23]|blake|sha3(?!84)|keccak|sm3)[^/]*");

  /** A line of apt's {@code Release}. */
  private static final Pattern APT_LINE =
      Pattern.compile(" (?<digest>\\p{XDigit}{32,128}+) +\\d+ (?<path>.+)");

  private final String text;
  private final boolean hasOtherHash;
  private @Nullable Set<String> words;
  private @Nullable Map<String, List<String>> recordsByDigest;

  /**
   * One line that gives a file's digest.
   *
   * @param digest in lower-case hex
   */
  record Checksum(String path, String digest) {}

  private IndexText(String text, boolean hasOtherHash) {
    this.text = text;
    this.hasOtherHash = hasOtherHash;
  }

  /** Reads the start of a text, which may be packed with gzip; empty for any other file. */
  static Optional<IndexText> read(Path file) throws IOException {
    try (InputStream raw = Files.newInputStream(file);
        InputStream in =
            new BufferedInputStream(
                file.toString().endsWith(".gz") ? new GZIPInputStream(raw) : raw)) {
      in.mark(DigestSearch.CHUNK_BYTES);
      if (!DigestSearch.isText(in.readNBytes(DigestSearch.CHUNK_BYTES))) {
        return Optional.empty();
      }
      in.reset();
      return Optional.of(
          new IndexText(
              FormatText.of(in.readNBytes(DigestSearch.MAX_BYTES)),
              OTHER_HASH.matcher(String.valueOf(file.getFileName())).matches()));
    } catch (ZipException | EOFException notGzip) {
      return Optional.empty();
    }
  }

  /** Returns true if the text has each word of a file's name or of a digest. */
  boolean mentions(String wanted) {
    if (words == null) {
      Set<String> all = new HashSet<>();
      words(text).forEach(all::add);
      words = all;
    }
    return words(wanted).allMatch(words::contains);
  }

  private static Stream<String> words(String text) {
    return SEPARATORS.splitAsStream(SignedPath.composed(text)).filter(word -> !word.isEmpty());
  }

  /**
   * Returns true if one record has both a digest and the end of a path. Otherwise two files that an
   * index lists could be exchanged.
   *
   * @param path with slashes
   */
  boolean lists(String path, String digest) {
    if (recordsByDigest == null) {
      Map<String, List<String>> all = new HashMap<>();
      for (String part : RECORD_END.split(SignedPath.composed(text), -1)) {
        Map<Boolean, List<String>> lines =
            part.lines().collect(Collectors.partitioningBy(line -> checksum(line).isPresent()));
        List<String> records = new ArrayList<>(lines.getOrDefault(true, List.of()));
        records.add(String.join("\n", lines.getOrDefault(false, List.of())));
        for (String record : records) {
          STRONG_DIGEST
              .matcher(record)
              .results()
              .forEach(one -> all.computeIfAbsent(one.group(), _ -> new ArrayList<>()).add(record));
        }
      }
      recordsByDigest = all;
    }
    return recordsByDigest.getOrDefault(digest, List.of()).stream()
        .anyMatch(record -> names(record, SignedPath.composed(path)));
  }

  /** Returns true if a record has the path's last steps, as a whole path or at an address's end. */
  private static boolean names(String record, String path) {
    String ends =
        IntStream.range(0, path.length())
            .filter(at -> at == 0 || path.charAt(at - 1) == '/')
            .mapToObj(at -> Pattern.quote(path.substring(at)))
            .collect(Collectors.joining("|"));
    return Pattern.compile("(?:^|[\\s\"'>(=*]|://\\S*/)(?:\\./)?(?:" + ends + ")(?:$|[\\s\"'<),])")
        .matcher(record.replace('\\', '/'))
        .find();
  }

  /** Returns the lines that give a digest of MD5, SHA-1 or SHA-2. */
  List<Checksum> checksums() {
    return hasOtherHash
        ? List.of()
        : text.lines().flatMap(line -> checksum(line).stream()).toList();
  }

  private static Optional<Checksum> checksum(String line) {
    Matcher apt = APT_LINE.matcher(line);
    if (apt.matches()) {
      return Optional.of(
          new Checksum(apt.group("path"), apt.group("digest").toLowerCase(Locale.ROOT)));
    }
    return ChecksumLine.parse(line)
        .filter(one -> one.form() == Form.USUAL || one.form() == Form.TAGGED)
        .filter(one -> one.function().filter(name -> name.matches("MD5|SHA-.*")).isPresent())
        .map(one -> new Checksum(one.name(), one.hex()));
  }
}
