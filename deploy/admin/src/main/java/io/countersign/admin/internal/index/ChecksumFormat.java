package io.countersign.admin.internal.index;

import static io.countersign.admin.internal.index.IndexPaths.shown;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.countersign.admin.internal.index.ChecksumLine.Form;
import io.countersign.client.internal.DocumentDigests;
import io.countersign.client.internal.format.FormatText;
import io.countersign.protocol.internal.text.MarkedText;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A list of checksums, such as {@code SHA256SUMS}, or one file's {@code FILE.sha256}. */
final class ChecksumFormat implements IndexFormat {
  private static final String FUNCTION = "(?:md5|sha-?(?:1|224|256|384|512)|b2|blake2b?)";

  private static final Pattern OF_ONE_FILE =
      Pattern.compile("(?i)(?<file>.+)\\." + FUNCTION + "(?:sum)?(?:\\.txt)?");
  private static final Pattern OF_MANY_FILES =
      Pattern.compile("(?i)(?:.*[-_.])?(?:" + FUNCTION + "sums|checksums?)(?:\\.txt)?");

  /** A size and a name, as they follow a hash in Debian's {@code .dsc} and {@code .changes}. */
  private static final Pattern DEBIAN_ROW = Pattern.compile(" \\p{XDigit}++ ++\\d++ \\S.*");

  /** A strong hash in hex or Base64, which a person or another tool might rely on. */
  private static final Pattern STRAY_HASH =
      Pattern.compile(
          "\\p{XDigit}{56}|\\) ?= ?[A-Za-z0-9+/]{38}|^\\s*+[A-Za-z0-9+/]{38,86}+={0,2}+ [ *]\\S");

  /** The files of a list, which have no versions, and no fields to agree with. */
  private record Listed(List<IndexedFile> files) implements Index {
    @Override
    public String identity() {
      return "a list of checksums";
    }

    @Override
    public Optional<Instant> date() {
      return Optional.empty();
    }

    @Override
    public Optional<Instant> validUntil() {
      return Optional.empty();
    }

    @Override
    public void requireAgrees(IndexedFile file, Path copy) {}

    @Override
    public int compareVersions(String one, String other) {
      return one.compareTo(other);
    }
  }

  /** One line with a checksum makes a list, since sha256sum passes over the others. */
  @Override
  public boolean recognises(String path, byte[] head) {
    String name = IndexPaths.name(path);
    boolean named = OF_ONE_FILE.matcher(name).matches() || OF_MANY_FILES.matcher(name).matches();
    String text = FormatText.of(head);
    if (named) {
      return text.isEmpty() && head.length > 0
          || head.length >= IndexCheck.HEAD_BYTES
          || rows(text).anyMatch(row -> ChecksumLine.parse(row).isPresent() || hasStrayHash(row));
    }
    // An archive or a program is no list for having one inside.
    return rows(text)
        .limit(text.contains("\0") ? 1 : Long.MAX_VALUE)
        .anyMatch(ChecksumFormat::marksAList);
  }

  private static Stream<String> rows(String text) {
    return Stream.of(text.split("\r?\n|\r\\z", -1));
  }

  /** Leaves out what other texts have: a hash alone, and a commit's hash before its subject. */
  private static boolean marksAList(String row) {
    return ChecksumLine.parse(row)
        .filter(line ->
            switch (line.form()) {
              case TAGGED -> line.function().isPresent();
              case USUAL, SHORT ->
                  !DEBIAN_ROW.matcher(row).matches()
                      && (line.form() == Form.USUAL || !line.isShort());
              case BARE -> false;
            })
        .isPresent();
  }

  private static boolean hasStrayHash(String row) {
    boolean isComment = row.startsWith("#") && !row.contains("\r");
    return !isComment && STRAY_HASH.matcher(row).find();
  }

  @Override
  public Index read(String path, byte[] content, IndexFiles files) {
    return listed(path, lines(path, content));
  }

  private static List<ChecksumLine> lines(String path, byte[] content) {
    List<ChecksumLine> lines = new ArrayList<>();
    List<String> rows = rows(text(path, content)).toList();
    for (int i = 0; i < rows.size(); i++) {
      Optional<ChecksumLine> line = ChecksumLine.parse(rows.get(i));
      if (line.isPresent() ? line.get().function().isEmpty() : hasStrayHash(rows.get(i))) {
        throw refusal(path, "has a hash at line %d that cannot be checked".formatted(i + 1));
      }
      line.ifPresent(lines::add);
    }
    if (lines.isEmpty()) {
      throw refusal(path, "has no line with a checksum");
    }
    // After a line of the short form, sha256sum takes a space or a star for a part of the name.
    if (Stream.of(Form.USUAL, Form.SHORT)
        .allMatch(form -> lines.stream().anyMatch(line -> line.form() == form))) {
      throw refusal(path, "has one space before some names and two characters before others");
    }
    return lines;
  }

  private static String text(String path, byte[] content) {
    try {
      return new String(MarkedText.toUtf8(shown(path), content), UTF_8);
    } catch (IOException e) {
      throw new IndexException(String.valueOf(e.getMessage()));
    }
  }

  private static Index listed(String path, List<ChecksumLine> lines) {
    Map<String, Map<String, String>> byPath = new LinkedHashMap<>();
    for (ChecksumLine line : lines) {
      String file = pathOf(path, line);
      String function = line.function().orElseThrow();
      String earlier = byPath.computeIfAbsent(file, _ -> new TreeMap<>()).put(function, line.hex());
      if (earlier != null && !earlier.equals(line.hex())) {
        throw refusal(path, "has two checksums for " + shown(file));
      }
    }
    List<IndexedFile> files = new ArrayList<>();
    byPath.forEach((file, digests) -> {
      byte[] entry = digests.toString().getBytes(UTF_8);
      files.add(
          new IndexedFile(
              file,
              OptionalLong.empty(),
              Map.copyOf(digests),
              Optional.empty(),
              DocumentDigests.hash("SHA-256", entry)));
    });
    return new Listed(files);
  }

  /**
   * A hash without a name, or that of standard input, is of the file that the list is named for.
   */
  private static String pathOf(String list, ChecksumLine line) {
    String name = line.name();
    if (name.isEmpty()
        || name.equals("-")
        || (line.form() == Form.TAGGED && name.equals("stdin"))) {
      Matcher own = OF_ONE_FILE.matcher(IndexPaths.name(list));
      if (!own.matches()) {
        throw refusal(list, "has a checksum without a file's name");
      }
      name = own.group("file");
    }
    if (name.endsWith(" ")) {
      throw refusal(list, "has a space after '%s'".formatted(shown(name.strip())));
    }
    if (name.contains("\ufffd") || name.chars().anyMatch(c -> c < ' ' || c == '\\')) {
      throw new IndexException(
          "%s names %s, which is not UTF-8 or has a backslash or a control character: ask for another name"
              .formatted(shown(list), shown(name)));
    }
    return IndexPaths.directory(list) + IndexPaths.normal(name);
  }

  private static IndexException refusal(String path, String problem) {
    return new IndexException(
        "%s %s: ask for a list as sha256sum writes it".formatted(shown(path), problem));
  }
}
