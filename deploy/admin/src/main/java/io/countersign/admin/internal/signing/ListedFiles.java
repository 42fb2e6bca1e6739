package io.countersign.admin.internal.signing;

import io.countersign.admin.AdminException;
import io.countersign.admin.internal.file.ReleasePaths;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.internal.policy.ReleasePart;
import io.countersign.protocol.internal.subject.SignedPath;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/**
 * The files that the patterns of a {@link SigningList} match, with their output paths.
 *
 * @param byKey in the order of the release's batches and of their entries, on every machine
 * @param unmatched the failure for a pattern without a file, where {@code except} may be the cause.
 *     It stops only a new request, since those who collect or verify need no excepted files
 */
public record ListedFiles(
    SigningList list, SortedMap<String, List<Item>> byKey, Optional<AdminException> unmatched) {
  /**
   * One signature.
   *
   * @param evidence where releases up to 0.8.0 could store its evidence, in a file of its own
   */
  public record Item(SigningList.Rule rule, Path input, Path result, Path evidence) {}

  /**
   * Matches the patterns. The list's own results are never inputs, so a second run finds the same.
   *
   * @throws AdminException that names the line of a pattern without a file, or of a conflict
   */
  public static ListedFiles of(SigningList list) throws IOException {
    ReleasePaths tree = new ReleasePaths();
    List<AdminException> unmatched = new ArrayList<>();
    List<Item> matched = new ArrayList<>();
    for (SigningList.Rule rule : list.rules()) {
      Set<Path> found = new TreeSet<>();
      for (ListPattern pattern : ListPattern.all(list, rule.patterns())) {
        List<Path> some = pattern.search(tree, /* withHidden= */ false);
        if (some.isEmpty()) {
          unmatched.add(pattern.unmatched());
          if (list.except().isEmpty() && rule.except().isEmpty()) {
            throw pattern.unmatched();
          }
        }
        found.addAll(some);
      }
      if (found.isEmpty()) {
        throw unmatched.get(unmatched.size() - rule.patterns().size());
      }
      for (Map<String, Integer> except : List.of(list.except(), rule.except())) {
        for (ListPattern pattern : ListPattern.all(list, except)) {
          found.removeIf(relative -> pattern.matches(list.from().resolve(relative)));
        }
      }
      if (found.isEmpty()) {
        throw list.mistake(
            rule.line(), "'except' leaves the rule no file: narrow it, or remove the rule");
      }
      for (Path relative : found) {
        matched.add(item(list, tree, rule, relative));
      }
    }
    Set<Path> written = written(list, matched);
    matched.removeIf(one -> written.contains(absolute(one.input)));
    for (SigningList.Rule rule : list.rules()) {
      if (matched.stream().noneMatch(one -> one.rule.equals(rule))) {
        throw list.mistake(rule.line(), "the rule matches only results: use a second round");
      }
    }
    matched.sort(
        Comparator.comparing((Item one) -> composed(one.result))
            .thenComparing(one -> portable(one.result)));
    requireNoneInside(list, matched);
    return new ListedFiles(list, grouped(list, matched), unmatched.stream().findFirst());
  }

  public List<Item> all() {
    return byKey.values().stream().flatMap(List::stream).toList();
  }

  int count() {
    return byKey.values().stream().mapToInt(List::size).sum();
  }

  /** Returns the absolute paths of all that the list writes for these items. */
  static Set<Path> written(SigningList list, List<Item> items) {
    Set<Path> all = new HashSet<>();
    list.receipt().files().forEach(file -> all.add(absolute(file)));
    all.add(absolute(list.evidenceFile()));
    items.forEach(one -> all.addAll(List.of(absolute(one.result), absolute(one.evidence))));
    return all;
  }

  /** Returns an input's directory below {@code from}, as a signed path states it. */
  String directory(Item item) {
    Path parent = list.below(item.input).getParent();
    return parent == null ? "." : portable(parent);
  }

  /** Returns a path as every system spells it. */
  static String portable(Path path) {
    return path.toString().replace(path.getFileSystem().getSeparator(), "/");
  }

  /** As {@link #portable}, with composed accents. */
  static String composed(Path path) {
    return SignedPath.composed(portable(path));
  }

  /**
   * Refuses an output that another one needs as its directory, which would show only at writing.
   */
  private static void requireNoneInside(SigningList list, List<Item> items) {
    Set<Path> written = written(list, items);
    for (Item one : items) {
      for (Path output : List.of(one.result, list.evidenceFile())) {
        for (Path above = output.getParent(); above != null; above = above.getParent()) {
          if (written.contains(absolute(above)) && !Files.isDirectory(above)) {
            throw list.mistake(
                one.rule.line(),
                above + " would be both a file and a directory: rename an input, or set 'result'");
          }
        }
      }
    }
  }

  private static SortedMap<String, List<Item>> grouped(SigningList list, List<Item> items) {
    SortedMap<String, List<Item>> byKey = new TreeMap<>();
    Map<Path, Item> byResult = new HashMap<>();
    for (Item one : items) {
      Item other = byResult.put(one.result, one);
      if (other != null) {
        throw list.mistake(
            one.rule.line(),
            "%s is also the result of line %s: narrow one of the patterns, or set 'result'"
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

  private static Item item(
      SigningList list, ReleasePaths tree, SigningList.Rule rule, Path relative)
      throws IOException {
    if (!hasReadableName(relative)) {
      throw list.mistake(
          rule.line(),
          list.from().resolve(relative)
              + " has a name that is not in this system's encoding: rename it, or use a UTF-8 locale");
    }
    UnaryOperator<String> naming = SignatureTargets.naming(rule.format(), /* apart= */ true);
    String name = String.valueOf(relative.getFileName());
    Path result =
        relative.resolveSibling(
            rule.result()
                .map(form -> form.replace(SigningList.NAME, name))
                .orElseGet(() -> naming.apply(name)));
    Path evidence = Path.of(result + ".evidence");
    // Inputs that differ only in their spelling must keep their results apart.
    boolean twins = tree.find(absolute(list.from()), ReleasePaths.path(relative)).size() > 1;
    Item item =
        new Item(
            rule,
            list.from().resolve(relative),
            twins ? list.to().resolve(result) : tree.spelled(list.to(), result),
            twins ? list.evidence().resolve(evidence) : tree.spelled(list.evidence(), evidence));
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

  private static boolean hasReadableName(Path path) {
    try {
      return Path.of(path.toString()).equals(path);
    } catch (InvalidPathException e) {
      return false;
    }
  }

  static Path absolute(Path path) {
    return path.toAbsolutePath().normalize();
  }
}
