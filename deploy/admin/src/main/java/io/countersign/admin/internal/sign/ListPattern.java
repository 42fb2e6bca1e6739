package io.countersign.admin.internal.sign;

import static io.countersign.admin.internal.sign.ListedFiles.absolute;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;

/** A pattern of a {@link SigningList}, for paths below its directory {@code from}. */
final class ListPattern {
  static final int MOST_SEARCHED = 100_000;
  private static final Pattern SPECIAL = Pattern.compile("[*?\\[{\\\\]");

  /** An escaped character, a character class, or a sign that delimits alternatives. */
  private static final Pattern TOKEN = Pattern.compile("\\\\.|\\[[^]]*+]|[{,}]");

  private final SigningList list;
  private final String typed;
  private final int line;
  private final Path start;
  private final Path base;
  private final List<String> segments;
  private final String glob;
  private final PathMatcher matcher;

  private ListPattern(SigningList list, String typed, int line) {
    this.list = list;
    this.typed = typed;
    this.line = line;
    String pattern = typed.replaceFirst("^(\\./)++", "");
    List<String> all = List.of(pattern.split("/", -1));
    if (pattern.startsWith("/") || all.contains("..")) {
      throw list.mistake(line, "'" + typed + "' leaves the directory 'from': change that instead");
    }
    List<String> fixed =
        all.stream().limit(all.size() - 1L).takeWhile(one -> !SPECIAL.matcher(one).find()).toList();
    segments = all.subList(fixed.size(), all.size());
    glob = String.join("/", segments);
    try {
      start = Path.of(String.join("/", fixed));
      base = absolute(list.from().resolve(start));
      matcher = compile(base, glob);
    } catch (PatternSyntaxException | InvalidPathException e) {
      throw list.mistake(line, "'" + typed + "' is not a pattern: check its brackets and braces");
    }
  }

  private static PathMatcher compile(Path base, String glob) {
    // Unlike a shell's, Java's **/ needs at least one directory.
    return base.getFileSystem().getPathMatcher("glob:" + glob.replace("**/", "{**/,}"));
  }

  /** Compiles patterns, which are given with their lines. */
  static List<ListPattern> all(SigningList list, Map<String, Integer> patterns) {
    return patterns.entrySet().stream()
        .map(one -> new ListPattern(list, one.getKey(), one.getValue()))
        .toList();
  }

  int line() {
    return line;
  }

  boolean matches(Path file) {
    return matches(matcher, file);
  }

  private boolean matches(PathMatcher form, Path file) {
    Path whole = absolute(file);
    return whole.startsWith(base) && form.matches(base.relativize(whole));
  }

  /** Returns the alternatives in braces with which the pattern matches none of the files. */
  List<String> unusedAlternatives(List<Path> files) {
    List<String> unused = new ArrayList<>();
    List<Integer> marks = new ArrayList<>();
    Matcher token = TOKEN.matcher(glob);
    while (token.find()) {
      if (token.group().equals("{") || (!marks.isEmpty() && token.group().length() == 1)) {
        marks.add(token.start());
      }
      if (token.group().equals("}")) {
        for (int i = 1; i < marks.size(); i++) {
          String one = glob.substring(marks.get(i - 1) + 1, marks.get(i));
          PathMatcher only =
              compile(
                  base, glob.substring(0, marks.get(0) + 1) + one + glob.substring(token.start()));
          if (files.stream().noneMatch(file -> matches(only, file))) {
            unused.add(one);
          }
        }
        marks.clear();
      }
    }
    return unused;
  }

  /** As {@link #search}, but finds at least one file. */
  List<Path> require() throws IOException {
    List<Path> found = search(/* withHidden= */ false);
    if (found.isEmpty()) {
      throw list.mistake(
          line,
          "'%s' matches no file in %s: correct the pattern, or put the files there"
              .formatted(typed, absolute(list.from())));
    }
    return found;
  }

  /**
   * Returns the matching paths, relative to {@code from}.
   *
   * @param withHidden false to skip names that begin with a dot, unless the pattern has one
   */
  List<Path> search(boolean withHidden) throws IOException {
    boolean hidden = withHidden || segments.stream().anyMatch(one -> one.startsWith("."));
    List<Path> own = list.ownFolders();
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

  @Override
  public String toString() {
    return "'" + typed + "'";
  }
}
