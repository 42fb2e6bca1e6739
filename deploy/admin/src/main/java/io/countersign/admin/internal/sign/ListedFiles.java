package io.countersign.admin.internal.sign;

import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.internal.policy.ReleasePart;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;

/**
 * The files that the patterns of a {@link SigningList} match, with their output paths.
 *
 * @param byKey in the order of the release's batches and of their entries, on every machine
 */
public record ListedFiles(SigningList list, SortedMap<String, List<Item>> byKey) {
  private static final int MOST_SEARCHED = 100_000;
  private static final Pattern SPECIAL = Pattern.compile("[*?\\[{\\\\]");

  /** One signature. */
  public record Item(SigningList.Rule rule, Path input, Path result, Path evidence) {}

  /**
   * Matches the patterns. The list's own results are never inputs, so a second run finds the same.
   *
   * @throws AdminException that names the line of a pattern without a file, or of a conflict
   */
  public static ListedFiles of(SigningList list) throws IOException {
    List<Item> matched = new ArrayList<>();
    for (SigningList.Rule rule : list.rules()) {
      Set<Path> found = new TreeSet<>();
      for (Map.Entry<String, Integer> pattern : rule.patterns().entrySet()) {
        found.addAll(matches(list, pattern.getKey(), pattern.getValue()));
      }
      found.forEach(relative -> matched.add(item(list, rule, relative)));
    }
    Set<Path> written = new HashSet<>(Set.of(absolute(list.receipt())));
    matched.forEach(one -> written.addAll(List.of(absolute(one.result), absolute(one.evidence))));
    matched.removeIf(one -> written.contains(absolute(one.input)));
    for (SigningList.Rule rule : list.rules()) {
      if (matched.stream().noneMatch(one -> one.rule.equals(rule))) {
        throw list.mistake(rule.line(), "the rule matches only results: use a second round");
      }
    }
    matched.sort(Comparator.comparing(one -> portable(one.result)));
    return new ListedFiles(list, grouped(list, matched));
  }

  public List<Item> all() {
    return byKey.values().stream().flatMap(List::stream).toList();
  }

  /** Returns a path as every system spells it. */
  static String portable(Path path) {
    return path.toString().replace(path.getFileSystem().getSeparator(), "/");
  }

  private static SortedMap<String, List<Item>> grouped(SigningList list, List<Item> items) {
    SortedMap<String, List<Item>> byKey = new TreeMap<>();
    Map<Path, Item> byResult = new HashMap<>();
    for (Item one : items) {
      Item other = byResult.put(one.result, one);
      if (other != null) {
        throw list.mistake(
            one.rule.line(),
            "%s is also the result of line %s: narrow one of the patterns"
                .formatted(one.result, other.rule.line()));
      }
      List<Item> batch = byKey.computeIfAbsent(one.rule.key(), key -> new ArrayList<>());
      batch.add(one);
      if (batch.size() > Batch.MAX_ENTRIES || byKey.size() > ReleasePart.MAX_PARTS) {
        throw list.mistake(
            one.rule.line(),
            "a list has at most %s keys, and %s signatures for each: split it"
                .formatted(ReleasePart.MAX_PARTS, Batch.MAX_ENTRIES));
      }
    }
    return byKey;
  }

  private static Item item(SigningList list, SigningList.Rule rule, Path relative) {
    UnaryOperator<String> naming = SignatureTargets.naming(rule.format(), /* apart= */ true);
    Path result = relative.resolveSibling(naming.apply(String.valueOf(relative.getFileName())));
    Item item =
        new Item(
            rule,
            list.from().resolve(relative),
            list.to().resolve(result),
            list.evidence().resolve(result + ".evidence"));
    if (!Files.isRegularFile(item.input)) {
      throw list.mistake(rule.line(), item.input + " is not a regular file: narrow the pattern");
    }
    if (absolute(item.input).equals(absolute(item.result))) {
      throw list.mistake(
          rule.line(),
          "the signed copy would replace " + item.input + ": set 'to' to another directory");
    }
    return item;
  }

  /** Returns the paths below {@code from} that a pattern matches, and at least one. */
  private static List<Path> matches(SigningList list, String typed, int line) throws IOException {
    String pattern = typed.replaceFirst("^(\\./)++", "");
    List<String> segments = List.of(pattern.split("/", -1));
    if (pattern.startsWith("/") || segments.contains("..")) {
      throw list.mistake(line, "'" + typed + "' leaves the directory 'from': change that instead");
    }
    List<String> fixed =
        segments.stream()
            .limit(segments.size() - 1L)
            .takeWhile(one -> !SPECIAL.matcher(one).find())
            .toList();
    List<String> rest = segments.subList(fixed.size(), segments.size());
    List<Path> found;
    try {
      found = search(list, Path.of(String.join("/", fixed)), rest, line);
    } catch (PatternSyntaxException | InvalidPathException e) {
      throw list.mistake(line, "'" + typed + "' is not a pattern: check its brackets and braces");
    }
    if (found.isEmpty()) {
      throw list.mistake(
          line,
          "'%s' matches no file in %s: correct the pattern, or put the files there"
              .formatted(typed, absolute(list.from())));
    }
    return found;
  }

  private static List<Path> search(SigningList list, Path start, List<String> segments, int line)
      throws IOException {
    String glob = String.join("/", segments);
    // Unlike a shell's, Java's **/ needs at least one directory.
    PathMatcher matcher =
        start.getFileSystem().getPathMatcher("glob:" + glob.replace("**/", "{**/,}"));
    boolean hidden = segments.stream().anyMatch(one -> one.startsWith("."));
    Path base = absolute(list.from().resolve(start));
    List<Path> own =
        Stream.of(list.to(), list.evidence(), list.pending())
            .map(ListedFiles::absolute)
            .filter(folder -> !absolute(list.from()).startsWith(folder))
            .toList();
    List<Path> found = new ArrayList<>();
    Deque<Path> folders = new ArrayDeque<>(Stream.of(base).filter(Files::isDirectory).toList());
    int searched = 0;
    while (!folders.isEmpty()) {
      try (DirectoryStream<Path> children = Files.newDirectoryStream(folders.pop())) {
        for (Path child : children) {
          if (++searched > MOST_SEARCHED) {
            throw list.mistake(line, base + " has over 100,000 files: name a smaller directory");
          }
          if ((!hidden && String.valueOf(child.getFileName()).startsWith("."))
              || own.stream().anyMatch(child::startsWith)) {
            continue;
          }
          Path below = base.relativize(child);
          if (Files.isDirectory(child, LinkOption.NOFOLLOW_LINKS)) {
            if (glob.contains("**") || below.getNameCount() < segments.size()) {
              folders.push(child);
            }
          } else if (matcher.matches(below) && !Files.isDirectory(child)) {
            found.add(start.resolve(below));
          }
        }
      }
    }
    return found;
  }

  private static Path absolute(Path path) {
    return path.toAbsolutePath().normalize();
  }
}
