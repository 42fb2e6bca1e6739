package io.countersign.admin.internal.index;

import static io.countersign.admin.internal.index.IndexPaths.shown;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.countersign.admin.internal.index.ChecksumLine.Form;
import io.countersign.client.internal.DocumentDigests;
import io.countersign.client.internal.format.FormatText;
import io.countersign.protocol.internal.text.MarkedText;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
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

  /** A name under which a person would expect a list. The console's indexes.js has the same. */
  private static final Pattern LIKE_A_LIST =
      Pattern.compile("(?i)sums?(?![a-z])|hash|digest|manifest|md5|sha-?\\d");

  private static final Pattern WORDS = Pattern.compile("^(?!\\s*+#).*?\\p{Alpha}");

  /** A size and a name, as they follow a hash in Debian's {@code .dsc} and {@code .changes}. */
  private static final Pattern DEBIAN_ROW = Pattern.compile(" \\p{XDigit}++ ++\\d++ \\S.*");

  /** A strong hash in hex or Base64, which a person or another tool might rely on. */
  private static final Pattern STRAY_HASH =
      Pattern.compile(
          "\\p{XDigit}{56}|\\) ?= ?[A-Za-z0-9+/]{38}|^\\s*+[A-Za-z0-9+/]{38,86}+={0,2}+ [ *]\\S");

  /**
   * The files of a list, which have no versions, and no fields to agree with.
   *
   * @param unchecked the names in an own text that lead to no copy
   */
  private record Listed(List<IndexedFile> files, List<String> unchecked) implements Index {
    @Override
    public List<String> warnings(Optional<Index> published) {
      return unchecked.isEmpty()
          ? List.of()
          : List.of(
              "its checksums of files that you do not hold are not checked, so the text must be your own: "
                  + IndexPaths.some(unchecked));
    }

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

  /**
   * Returns true if any line of a text has a checksum. One is enough, since sha256sum passes over
   * the other lines.
   */
  @Override
  public boolean recognises(String path, byte[] content) {
    int searched = Math.max(textLength(content), IndexCheck.HEAD_BYTES);
    byte[] head = Arrays.copyOf(content, Math.min(content.length, searched));
    String name = IndexPaths.name(path);
    boolean isUtf16 = MarkedText.isUtf16(ByteBuffer.wrap(head));
    // sha256sum knows no byte-order mark, so it reads other lines than a person does.
    String text =
        isUtf16
            ? new String(head, UTF_16) + "\n" + new String(head, ISO_8859_1)
            : FormatText.of(head);
    if (isNamed(name)) {
      return (text.isEmpty() && head.length > 0)
          || head.length >= IndexCheck.HEAD_BYTES
          || rows(text).anyMatch(row -> ChecksumLine.parse(row).isPresent() || hasStrayHash(row));
    }
    boolean countsShort = LIKE_A_LIST.matcher(name).find();
    // An archive or a program is no list for having one inside.
    return rows(text)
        .limit(!isUtf16 && text.contains("\0") ? 1 : Long.MAX_VALUE)
        .anyMatch(row -> listing(row).filter(line -> countsShort || !line.isShort()).isPresent());
  }

  /** Returns true if a file's start is all text, so that a checksum may still follow. */
  static boolean mayGoOn(byte[] start) {
    return textLength(start) == start.length;
  }

  /** Returns the number of bytes before the first zero byte. */
  private static int textLength(byte[] content) {
    int length = 0;
    while (length < content.length && content[length] != 0) {
      length++;
    }
    return length;
  }

  private static boolean isNamed(String name) {
    return OF_ONE_FILE.matcher(name).matches() || OF_MANY_FILES.matcher(name).matches();
  }

  @Override
  public IndexKind kind(byte[] content) {
    String text = FormatText.of(content);
    return !text.isEmpty()
            && !text.contains("\0")
            && rows(text).allMatch(row -> row.isEmpty() || ChecksumLine.parse(row).isPresent())
        ? IndexKind.PLAIN_LIST
        : IndexKind.TEXT;
  }

  private static Stream<String> rows(String text) {
    return Stream.of(text.split("\r?\n|\r\\z", -1));
  }

  /** Leaves out what other texts have: a hash alone, and a commit's hash before its subject. */
  private static Optional<ChecksumLine> listing(String row) {
    return ChecksumLine.parse(row)
        .filter(line ->
            switch (line.form()) {
              case TAGGED -> line.function().isPresent();
              case USUAL, SHORT ->
                  !DEBIAN_ROW.matcher(row).matches()
                      && (line.form() == Form.USUAL || !line.isShort());
              case BARE -> false;
            });
  }

  private static boolean hasStrayHash(String row) {
    boolean isComment = row.startsWith("#") && !row.contains("\r");
    return !isComment && STRAY_HASH.matcher(row).find();
  }

  @Override
  public Index read(String path, byte[] content, IndexFiles files) {
    return listed(path, lines(path, content), List.of());
  }

  /**
   * Reads a file that the approver may have written. A script or a release note may have checksums
   * of files outside the release, so only those of the approver's copies are followed. What could
   * pass for a list, by its name or by its lines, may be the requester's, and is read as one.
   */
  @Override
  public Index readOwn(String path, byte[] content, IndexFiles files) throws IOException {
    String name = IndexPaths.name(path);
    String text = text(path, content);
    List<ChecksumLine> lines =
        rows(text).flatMap(row -> listing(row).stream()).filter(line -> !line.isShort()).toList();
    if (isNamed(name)
        || LIKE_A_LIST.matcher(name).find()
        || text.stripLeading().startsWith("-----BEGIN PGP")
        || rows(text).filter(ChecksumFormat::isProse).count() <= lines.size()) {
      return read(path, content, files);
    }
    List<ChecksumLine> held = new ArrayList<>();
    List<String> unchecked = new ArrayList<>();
    for (ChecksumLine line : lines) {
      if (isHeld(path, line, files)) {
        held.add(line);
      } else {
        unchecked.add(line.name());
      }
    }
    return listed(path, held, unchecked);
  }

  private static boolean isProse(String row) {
    return WORDS.matcher(row).find() && ChecksumLine.parse(row).isEmpty() && !hasStrayHash(row);
  }

  private static boolean isHeld(String path, ChecksumLine line, IndexFiles files)
      throws IOException {
    try {
      return line.function().isPresent() && files.has(pathOf(path, line));
    } catch (IndexException notAPathOfACopy) {
      return false;
    }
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
    if (MarkedText.isUtf16(ByteBuffer.wrap(content))
        && rows(new String(content, ISO_8859_1))
            .anyMatch(row -> ChecksumLine.parse(row).isPresent())) {
      throw refusal(path, "begins as UTF-16, but has a checksum in ASCII that an editor hides");
    }
    try {
      return new String(MarkedText.toUtf8(shown(path), content), UTF_8);
    } catch (IOException e) {
      throw new IndexException(String.valueOf(e.getMessage()));
    }
  }

  private static Index listed(String path, List<ChecksumLine> lines, List<String> unchecked) {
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
    return new Listed(files, unchecked);
  }

  /**
   * Returns the path of the file that a line names. A hash without a name, or that of standard
   * input, is of the file that the list is named for.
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
