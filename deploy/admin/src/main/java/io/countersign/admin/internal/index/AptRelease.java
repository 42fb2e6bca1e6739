package io.countersign.admin.internal.index;

import static io.countersign.admin.internal.index.IndexPaths.shown;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The text of an apt repository's {@code Release}.
 *
 * @param fields all but the dates and the lists of checksums
 * @param files by their paths from its directory
 */
record AptRelease(
    String path,
    Optional<Instant> date,
    Optional<Instant> validUntil,
    Map<String, String> fields,
    Map<String, AptFile> files) {
  private static final String DISTS = "dists/";

  /** apt-ftparchive lists its own half-written output. No client looks these up in the list. */
  private static final Set<String> ITSELF = Set.of("Release", "InRelease", "Release.gpg");

  /** apt ignores a date in another time zone. */
  private static final Pattern DATE =
      Pattern.compile("\\w{3}, (\\d+ \\w+ \\d{4} \\S+) (?:UTC|GMT|Z|[+-]0000)");

  private static final DateTimeFormatter TIME =
      new DateTimeFormatterBuilder()
          .parseCaseInsensitive()
          .appendPattern("d MMM uuuu H:mm:ss")
          .toFormatter(Locale.US)
          .withResolverStyle(ResolverStyle.STRICT);

  static AptRelease parse(String path, byte[] content) {
    Stanza stanza = Stanza.only(path, content);
    Map<String, AptFile> files = AptFile.in(path, stanza, hash -> hash.field);
    files.keySet().removeAll(ITSELF);
    for (AptFile file : files.values()) {
      // apt looks a name up as it is written, so it would not see this file.
      if (!IndexPaths.normal(file.name()).equals(file.name())) {
        throw StanzaReader.malformed(
            path, "this path has an empty part or a dot: " + shown(file.name()));
      }
    }
    Map<String, String> fields = new HashMap<>();
    stanza.names().forEach(name -> fields.put(name, stanza.folded(name)));
    AptHash.ALL.forEach(hash -> fields.remove(hash.field));
    Optional<Instant> date = time(path, "Date", fields);
    Optional<Instant> validUntil = time(path, "Valid-Until", fields);
    if (date.isEmpty() && validUntil.isPresent()) {
      throw StanzaReader.malformed(path, "it has Valid-Until, but no Date");
    }
    return new AptRelease(path, date, validUntil, fields, files);
  }

  /** Takes a date out of the fields. */
  private static Optional<Instant> time(String path, String name, Map<String, String> fields) {
    String text = fields.remove(name.toLowerCase(Locale.ROOT));
    if (text == null) {
      return Optional.empty();
    }
    Matcher parts = DATE.matcher(text);
    try {
      return Optional.of(
          LocalDateTime.parse(parts.matches() ? parts.group(1) : "", TIME)
              .toInstant(ZoneOffset.UTC));
    } catch (DateTimeException e) {
      throw StanzaReader.malformed(
          path, "%s is not a time as `date -Ru` prints it: %s".formatted(name, shown(text)));
    }
  }

  String field(String name) {
    return fields.getOrDefault(name, "");
  }

  List<String> fieldsDifferingFrom(AptRelease other) {
    return differing(fields, other.fields);
  }

  List<String> filesDifferingFrom(AptRelease other) {
    return differing(files, other.files);
  }

  private static List<String> differing(Map<String, ?> one, Map<String, ?> other) {
    Set<String> names = new TreeSet<>(one.keySet());
    names.addAll(other.keySet());
    return names.stream().filter(name -> !Objects.equals(one.get(name), other.get(name))).toList();
  }

  /** Returns a listed file's path from the root of the approver's directory. */
  String pathOf(String name) {
    return IndexPaths.directory(path) + name;
  }

  /** Returns where {@code dists} begins in its path, or -1 in a flat repository. */
  private int dists() {
    return ("/" + path).lastIndexOf("/" + DISTS);
  }

  /** Ignores case, as some file systems do. */
  boolean isBelowDists(String packagePath) {
    return dists() >= 0 && packagePath.regionMatches(true, dists(), DISTS, 0, DISTS.length());
  }

  /**
   * Returns the path of a package's file, which is stated from the URL in a client's settings. That
   * URL ends above {@code dists}. In a flat repository it ends at the {@code Release}, or above it
   * if the stated path begins with the directories between.
   */
  String packagePath(String stated) {
    String file = IndexPaths.normal(stated);
    String directory = IndexPaths.directory(path);
    int dists = dists();
    if (dists >= 0) {
      return dists == 0 ? file : directory.substring(0, dists) + file;
    }
    int root = 0;
    while (!file.startsWith(directory.substring(root))) {
      root = directory.indexOf('/', root) + 1;
    }
    return directory.substring(0, root) + file;
  }
}
