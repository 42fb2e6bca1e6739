package io.countersign.admin.internal.signing;

import static io.countersign.admin.internal.signing.ListedFiles.absolute;

import io.countersign.admin.AdminException;
import io.countersign.admin.internal.file.ReleasePaths;
import io.countersign.protocol.internal.subject.SignedPath;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * A glob pattern of a {@link SigningList}, such as <code>*.{deb,rpm}</code>, for paths below the
 * list's directory {@code from}. Pattern and paths are compared in Unicode NFC, so a list selects
 * the same files on every system.
 */
final class ListPattern {
  static final int MOST_SEARCHED = 100_000;
  private static final Pattern SPECIAL = Pattern.compile("[*?\\[\\\\]");

  private final SigningList list;
  private final String typed;
  private final int line;
  private final List<Glob> globs = new ArrayList<>();

  /**
   * One expansion of the braces.
   *
   * @param start the leading directories that are named without wildcards
   * @param segments the rest, which {@code matcher} matches
   */
  private record Glob(
      Path start, List<String> segments, Wildcards matcher, List<Braces.Choice> choices) {
    boolean matches(Path relative) {
      String text = SignedPath.composed(relative.toString());
      Path path = text.equals(relative.toString()) ? relative : Path.of(text);
      return start.toString().isEmpty()
          ? matchesRest(path)
          : path.startsWith(start) && matchesRest(start.relativize(path));
    }

    private boolean matchesRest(Path rest) {
      return matcher.matches(rest.toString().replace(rest.getFileSystem().getSeparator(), "/"));
    }
  }

  private ListPattern(SigningList list, String typed, int line) {
    this.list = list;
    this.typed = typed;
    this.line = line;
    try {
      Braces.expand(SignedPath.composed(typed)).forEach(expansion -> globs.add(compile(expansion)));
    } catch (IllegalArgumentException e) {
      throw list.mistake(line, "'" + typed + "' is not a pattern: check its brackets and braces");
    }
  }

  private Glob compile(Braces.Expansion expansion) {
    List<String> all = new ArrayList<>(List.of(expansion.glob().split("/", -1)));
    if (expansion.glob().startsWith("/") || all.contains("..")) {
      throw list.mistake(line, "'" + typed + "' leaves the directory 'from': change that instead");
    }
    all.subList(0, all.size() - 1).removeIf(step -> step.isEmpty() || step.equals("."));
    List<String> fixed =
        all.stream()
            .limit(all.size() - 1L)
            .takeWhile(step -> !SPECIAL.matcher(step).find())
            .toList();
    List<String> segments = all.subList(fixed.size(), all.size());

    return new Glob(
        Path.of(String.join("/", fixed)),
        segments,
        new Wildcards(String.join("/", segments)),
        expansion.choices());
  }

  /** Compiles patterns, which are given with their lines. */
  static List<ListPattern> all(SigningList list, Map<String, Integer> patterns) {
    return patterns.entrySet().stream()
        .map(entry -> new ListPattern(list, entry.getKey(), entry.getValue()))
        .toList();
  }

  String typed() {
    return typed;
  }

  /** Returns true if the pattern selects the file, and would not under another suffix. */
  boolean namesSuffixOf(Path file) {
    String name = String.valueOf(file.getFileName());
    return matches(file) && !matches(file.resolveSibling(name.replaceFirst("\\.[^.]*$", ".other")));
  }

  int line() {
    return line;
  }

  boolean matches(Path file) {
    Path relative = list.below(file);
    return globs.stream().anyMatch(glob -> glob.matches(relative));
  }

  /** Returns the alternatives in braces with which the pattern matches none of the files. */
  List<String> unusedAlternatives(List<Path> files) {
    List<Path> relative = files.stream().map(list::below).toList();
    Set<Braces.Choice> unused = new LinkedHashSet<>();
    globs.forEach(glob -> unused.addAll(glob.choices()));
    globs.stream()
        .filter(glob -> relative.stream().anyMatch(glob::matches))
        .forEach(glob -> glob.choices().forEach(unused::remove));
    return unused.stream().map(Braces.Choice::text).toList();
  }

  /** Returns the failure for a pattern that must match a file, and does not. */
  AdminException unmatched() {
    return list.mistake(
        line,
        "'%s' matches no file in %s: correct the pattern, or put the files there"
            .formatted(typed, absolute(list.from())));
  }

  /**
   * Returns the matching paths, relative to {@code from}.
   *
   * @param withHidden false to skip names that begin with a dot, unless the pattern has one
   */
  List<Path> search(ReleasePaths tree, boolean withHidden) throws IOException {
    Path top = absolute(list.from());
    Set<Path> found = new LinkedHashSet<>();
    for (Glob glob : globs) {
      boolean hidden =
          withHidden || glob.segments().stream().anyMatch(segment -> segment.startsWith("."));
      List<Path> bases =
          glob.start().toString().isEmpty()
              ? List.of()
              : tree.find(top, ReleasePaths.path(glob.start()));
      // A file system that ignores case also finds a directory that its listing spells otherwise.
      for (Path base : bases.isEmpty() ? List.of(top.resolve(glob.start())) : bases) {
        search(tree, glob, base, hidden).forEach(file -> found.add(top.relativize(file)));
      }
    }
    return List.copyOf(found);
  }

  private List<Path> search(ReleasePaths tree, Glob glob, Path base, boolean hidden)
      throws IOException {
    List<Path> listFolders = list.ownFolders();
    boolean anyDepth = glob.segments().stream().anyMatch(segment -> segment.contains("**"));
    List<Path> found = new ArrayList<>();
    Deque<Path> folders = new ArrayDeque<>(List.of(base));
    int searched = 0;
    while (!folders.isEmpty()) {
      for (Path child :
          tree.children(folders.pop()).values().stream().flatMap(List::stream).toList()) {
        if (++searched > MOST_SEARCHED) {
          throw list.mistake(line, base + " has over 100,000 files: name a smaller directory");
        }
        if ((!hidden && String.valueOf(child.getFileName()).startsWith("."))
            || listFolders.stream().anyMatch(child::startsWith)) {
          continue;
        }
        if (Files.isDirectory(child, LinkOption.NOFOLLOW_LINKS)) {
          if (anyDepth || base.relativize(child).getNameCount() < glob.segments().size()) {
            folders.push(child);
          }
        } else if (glob.matches(list.below(child)) && !Files.isDirectory(child)) {
          found.add(child);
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
