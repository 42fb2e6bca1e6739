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
 * A parsed {@code Release} file: the signed index of an apt repository, which lists its package
 * lists with their hashes.
 *
 * @param path of the {@code Release}, from the root of the approver's directory
 * @param fields the other fields, by their names in lower case
 * @param files the listed files, by their paths from the directory of the {@code Release}
 */
record AptRelease(
    String path,
    Optional<Instant> date,
    Optional<Instant> validUntil,
    Map<String, String> fields,
    Map<String, AptFile> files) {
  private static final String DISTS = "dists/";

  /**
   * Listed names that are ignored. apt-ftparchive lists its own half-written output, and no client
   * looks these up.
   */
  private static final Set<String> ITSELF = Set.of("Release", "InRelease", "Release.gpg");

  /** Matches a date in UTC. apt ignores one in another time zone. */
  private static final Pattern DATE =
      Pattern.compile("\\w{3}, (\\d+ \\w+ \\d{4} \\S+) (?:UTC|GMT|Z|[+-]0000)");

  private static final DateTimeFormatter TIME =
      new DateTimeFormatterBuilder()
          .parseCaseInsensitive()
          .appendPattern("d MMM uuuu H:mm:ss")
          .toFormatter(Locale.US)
          .withResolverStyle(ResolverStyle.STRICT);

  /** Parses a {@code Release}, and throws {@link IndexException} if it is malformed. */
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

  /** Removes a date field from the map, and returns its time. */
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

  /**
   * Returns true if a package lies in this repository's {@code dists}. It ignores case, as some
   * file systems do.
   */
  boolean isBelowDists(String packagePath) {
    return dists() >= 0 && packagePath.regionMatches(true, dists(), DISTS, 0, DISTS.length());
  }

  /**
   * Turns an entry's {@code Filename} into a path from the root of the approver's directory. It is
   * relative to the directory above {@code dists}. In a flat repository it is relative to the
   * directory of the {@code Release}, whose last parts it may repeat.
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
