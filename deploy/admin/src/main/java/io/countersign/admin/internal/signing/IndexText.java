package io.countersign.admin.internal.signing;

import io.countersign.deploy.config.internal.TextFile;
import io.countersign.protocol.internal.subject.SignedPath;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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
  private static final String DIGEST = "(?<digest>\\p{XDigit}{32,128}+)";

  /** The lines of {@code sha256sum}, of {@code sha256sum --tag}, and of apt's {@code Release}. */
  private static final List<Pattern> LINES =
      Stream.of(
              DIGEST + " [ *](?<path>.+)",
              "(?:MD5|SHA[-0-9]+) ?\\((?<path>.+)\\) ?= ?" + DIGEST,
              " " + DIGEST + " +\\d+ (?<path>.+)")
          .map(Pattern::compile)
          .toList();

  private final String text;
  private @Nullable Set<String> words;

  /**
   * One line that gives a file's digest.
   *
   * @param digest in lower-case hex
   */
  record Checksum(String path, String digest) {}

  private IndexText(String text) {
    this.text = text;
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
      byte[] bytes = TextFile.toUtf8(in.readNBytes(DigestSearch.MAX_BYTES));
      return Optional.of(new IndexText(new String(bytes, StandardCharsets.UTF_8)));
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

  List<Checksum> checksums() {
    return text.lines()
        .flatMap(line -> LINES.stream().map(form -> form.matcher(line)).filter(Matcher::matches))
        .map(
            line -> new Checksum(line.group("path"), line.group("digest").toLowerCase(Locale.ROOT)))
        .toList();
  }
}
