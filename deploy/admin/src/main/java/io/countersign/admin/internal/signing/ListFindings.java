package io.countersign.admin.internal.signing;

import io.countersign.admin.internal.file.ReleasePaths;
import io.countersign.client.internal.format.FormatOptions;
import io.countersign.client.internal.formats.FormatSigning;
import io.countersign.protocol.internal.text.Plural;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Warns of likely mistakes in a {@link SigningList} that is valid: patterns that match nothing,
 * files that no rule takes, missing time stamps, and checksums that signing will invalidate. Each
 * finding is one printable line, however many files it concerns.
 */
public final class ListFindings {
  private static final int EXAMPLES = 3;
  private static final int MAX_NAMED = 20;
  static final String WARNING = "warning: ";

  private final ListedFiles files;
  private final SigningList list;
  private final Map<SigningList.Rule, List<ListedFiles.Item>> byRule;
  private final UnlistedFiles unlisted;
  private final List<StaleFiles.Stale> stale;

  public ListFindings(ListedFiles files) throws IOException {
    this.files = files;
    list = files.list();
    byRule = grouped(files.all().stream(), ListedFiles.Item::rule);
    unlisted = UnlistedFiles.of(files);
    stale = new StaleFiles(files).among(unlisted.paths());
  }

  /** Returns the reasons for which other tools would reject the published release. */
  public List<String> rejections() {
    return stale(severity -> severity != StaleFiles.Severity.HARMLESS);
  }

  /** Returns the rejections for which {@code verify --list} is sure to fail. */
  List<String> certainRejections() {
    return stale(severity -> severity == StaleFiles.Severity.LISTED);
  }

  /**
   * Returns a refusal for each format whose users would miss a signature inside a file.
   *
   * @param codeSigningKey true if the ring has a key for Authenticode
   */
  List<String> missedEmbedding(boolean codeSigningKey) throws IOException {
    List<String> found = new ArrayList<>();
    for (EmbeddableFiles kind : EmbeddableFiles.values()) {
      List<Path> missed = kind.missedBy(files, unlisted.paths(), codeSigningKey);
      if (!missed.isEmpty()) {
        found.add(
            list.about(
                "no signature would be inside %s: %s"
                    .formatted(firstFew(missed, MAX_NAMED), kind.advice(list))));
      }
    }
    return found;
  }

  /** Returns true if a result lacks the time stamp that its rule asks for. */
  boolean lacksTimestamps() throws IOException {
    return !timestamps(/* signing= */ false).isEmpty();
  }

  /** Returns the findings for a signed release, apart from the {@link #rejections}. */
  public List<String> warnings() throws IOException {
    return lines(List.of());
  }

  /** Returns all findings for a release that is about to be signed. */
  List<String> beforeSigning() throws IOException {
    List<String> found = new ArrayList<>(rejections());
    found.addAll(linkedFolders());
    found.addAll(unlistedResultWarnings());
    // A job that only collects may lack the files that are left out.
    if (!Files.exists(list.pending())) {
      found.addAll(unusedExceptions());
      found.addAll(timestamps(/* signing= */ true));
    }
    return lines(found);
  }

  private List<String> lines(List<String> further) {
    return Stream.concat(
            Stream.of(further, stale(StaleFiles.Severity.HARMLESS::equals), unusedPatterns())
                .flatMap(List::stream)
                .map(WARNING::concat),
            unlistedCounts().stream())
        .toList();
  }

  private List<String> stale(Predicate<StaleFiles.Severity> wanted) {
    return grouped(
            stale.stream().filter(staleFile -> wanted.test(staleFile.severity())),
            StaleFiles.Stale::line)
        .values()
        .stream()
        .map(this::describe)
        .toList();
  }

  private String describe(List<StaleFiles.Stale> same) {
    return list.at(
        same.get(0).line(),
        ("%s will not fit the signed copies, being made from the unsigned %s, which line %s changes:"
                + " make signatures, checksums and indexes from the copies in %s, and sign them in"
                + " a second list with 'after'")
            .formatted(
                firstFew(same.stream().map(StaleFiles.Stale::file).toList()),
                firstFew(
                    same.stream().map(staleFile -> staleFile.copy().input()).distinct().toList()),
                firstFew(
                    same.stream()
                        .map(staleFile -> staleFile.copy().rule().line())
                        .distinct()
                        .toList()),
                "'" + list.to() + "'"));
  }

  private List<String> unlistedResultWarnings() throws IOException {
    UnlistedFiles unlistedResults = UnlistedFiles.amongResults(files);
    return unlistedResults.paths().isEmpty()
        ? List.of()
        : List.of(
            list.about(
                "this release does not cover %s: remove that from '%s', unless a signed index or 'except' names it, or 'verify --list' will fail"
                    .formatted(firstFew(unlistedResults.paths(), MAX_NAMED), list.to())));
  }

  private List<String> linkedFolders() {
    Set<Path> links = new TreeSet<>();
    for (ListedFiles.Item item : files.all()) {
      for (Path above = list.below(item.input()).getParent();
          above != null;
          above = above.getParent()) {
        links.add(list.from().resolve(above));
      }
    }
    links.removeIf(folder -> !Files.isSymbolicLink(folder));
    return links.isEmpty()
        ? List.of()
        : List.of(
            list.about(
                "a browser may not follow the link %s: approvers in the console need a copy in its place"
                    .formatted(firstFew(links))));
  }

  private List<ListPattern> exceptions() {
    return Stream.concat(
            Stream.of(list.except()), list.rules().stream().map(SigningList.Rule::except))
        .flatMap(patterns -> ListPattern.all(list, patterns).stream())
        .toList();
  }

  private List<String> unusedPatterns() {
    List<String> found = new ArrayList<>();
    byRule.forEach((rule, items) -> {
      List<Path> inputs = items.stream().map(ListedFiles.Item::input).toList();
      ListPattern.all(list, rule.patterns())
          .forEach(pattern -> found.addAll(unusedParts(pattern, inputs)));
    });
    return found;
  }

  private List<String> unusedExceptions() throws IOException {
    ReleasePaths tree = new ReleasePaths();
    List<Path> results =
        UnlistedFiles.amongResults(files).paths().stream().map(list.to()::relativize).toList();
    List<String> found = new ArrayList<>();
    for (ListPattern pattern : exceptions()) {
      Stream<Path> inputs = pattern.search(tree, /* withHidden= */ true).stream();
      found.addAll(
          unusedParts(
              pattern, Stream.concat(inputs, results.stream()).map(list.from()::resolve).toList()));
    }
    return found;
  }

  /**
   * Returns a line if a pattern matches none of the files, or else one for each alternative in
   * braces that matches none.
   */
  private List<String> unusedParts(ListPattern pattern, List<Path> taken) {
    if (taken.stream().noneMatch(pattern::matches)) {
      return List.of(list.at(pattern.line(), pattern + " selects no file: correct or remove it"));
    }
    // A mistyped suffix of a program or package shows as a file that gets no signature inside.
    if (list.rules().stream()
        .anyMatch(rule -> rule.embeds() && rule.patterns().containsKey(pattern.typed()))) {
      return List.of();
    }
    return pattern.unusedAlternatives(taken).stream()
        .map(part ->
            "'%s' in %s selects no file: %s"
                .formatted(
                    part,
                    pattern,
                    part.equals(part.strip()) ? "correct or remove it" : "remove the space"))
        .map(text -> list.at(pattern.line(), text))
        .toList();
  }

  /**
   * Returns a line for each rule whose existing signatures lack the time stamp that it asks for, or
   * keep one that may be from another authority. No request names the authority, so a changed one
   * would go unnoticed.
   */
  private List<String> timestamps(boolean signing) throws IOException {
    List<String> found = new ArrayList<>();
    for (SigningList.Rule rule : list.rules()) {
      boolean wanted = rule.option(FormatOptions.TIMESTAMP_URL).isPresent();
      List<Path> stamped = new ArrayList<>();
      List<Path> unstamped = new ArrayList<>();
      for (ListedFiles.Item item : byRule.getOrDefault(rule, List.of())) {
        if ((wanted || signing)
            && rule.format().isPresent()
            && Files.isRegularFile(item.result())) {
          FormatSigning.stampable(rule.formatName(), item.input(), item.result())
              .forEach(signature -> (signature.stamped() ? stamped : unstamped).add(item.result()));
        }
      }
      if (wanted && !unstamped.isEmpty()) {
        found.add(
            list.at(
                rule.line(),
                "no time stamp is in " + firstFew(unstamped) + ": run 'sign --list' with --force"));
      } else if (signing && !stamped.isEmpty()) {
        found.add(
            list.at(
                rule.line(),
                "the time stamps in %s are kept: if you have changed 'timestamp-url', delete these results and add --force"
                    .formatted(firstFew(stamped))));
      }
    }
    return found;
  }

  private List<String> unlistedCounts() {
    List<ListPattern> exceptions = exceptions();
    List<String> found = new ArrayList<>();
    grouped(
            unlisted.paths().stream(),
            file -> exceptions.stream().anyMatch(pattern -> pattern.matches(file)))
        .forEach((excepted, paths) ->
            found.add(
                list.about(
                    "%s %s %s: %s"
                        .formatted(
                            excepted ? "'except' leaves out" : "no rule takes",
                            paths.size(),
                            Plural.form(paths.size(), "file", "files"),
                            firstFew(paths)))));
    if (!unlisted.complete()) {
      found.add(
          WARNING
              + list.about("only 100,000 files were examined: set 'from' to a smaller directory"));
    }
    return found;
  }

  private static <K, V> Map<K, List<V>> grouped(Stream<V> all, Function<V, K> key) {
    return all.collect(Collectors.groupingBy(key, LinkedHashMap::new, Collectors.toList()));
  }

  private static String firstFew(Collection<?> all) {
    return firstFew(all, EXAMPLES);
  }

  private static String firstFew(Collection<?> all, int most) {
    return all.stream().limit(most).map(String::valueOf).collect(Collectors.joining(", "))
        + (all.size() > most ? " and " + (all.size() - most) + " more" : "");
  }
}
