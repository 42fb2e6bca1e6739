package io.countersign.admin.internal.sign;

import io.countersign.client.internal.format.FormatOptions;
import io.countersign.client.internal.formats.FormatSigning;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes the likely mistakes of a {@link SigningList} that can still be signed. Each finding is
 * one printable line, however many files it concerns.
 */
public final class ListFindings {
  private static final int EXAMPLES = 3;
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
    return stale(/* published= */ true);
  }

  /** Returns the findings for a signed release, apart from the {@link #rejections}. */
  public List<String> warnings() throws IOException {
    return lines(timestamps(/* signing= */ false));
  }

  /**
   * Returns all findings for a release that is about to be signed.
   *
   * @param force true if existing results will be replaced
   */
  List<String> beforeSigning(boolean force) throws IOException {
    List<String> found = new ArrayList<>(rejections());
    found.addAll(ambiguousNames());
    // A job that only collects may lack the files that are left out.
    if (!Files.exists(list.pending())) {
      found.addAll(idleExceptions());
      found.addAll(force ? List.of() : timestamps(/* signing= */ true));
    }
    return lines(found);
  }

  private List<String> lines(List<String> further) {
    return Stream.concat(
            Stream.of(further, stale(/* published= */ false), patterns())
                .flatMap(List::stream)
                .map(WARNING::concat),
            counts().stream())
        .toList();
  }

  private List<String> stale(boolean published) {
    return grouped(
            stale.stream().filter(one -> one.published() == published), StaleFiles.Stale::line)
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
                some(same.stream().map(StaleFiles.Stale::file).toList()),
                some(same.stream().map(one -> one.copy().input()).distinct().toList()),
                some(same.stream().map(one -> one.copy().rule().line()).distinct().toList()),
                "'" + list.to() + "'"));
  }

  private List<ListPattern> exceptions() {
    return Stream.concat(
            Stream.of(list.except()), list.rules().stream().map(SigningList.Rule::except))
        .flatMap(patterns -> ListPattern.all(list, patterns).stream())
        .toList();
  }

  private List<String> patterns() {
    List<String> found = new ArrayList<>();
    byRule.forEach(
        (rule, items) -> {
          List<Path> inputs = items.stream().map(ListedFiles.Item::input).toList();
          ListPattern.all(list, rule.patterns()).forEach(one -> found.addAll(idle(one, inputs)));
        });
    return found;
  }

  private List<String> idleExceptions() throws IOException {
    List<String> found = new ArrayList<>();
    for (ListPattern one : exceptions()) {
      found.addAll(
          idle(
              one, one.search(/* withHidden= */ true).stream().map(list.from()::resolve).toList()));
    }
    return found;
  }

  private List<String> idle(ListPattern pattern, List<Path> taken) {
    if (taken.stream().noneMatch(pattern::matches)) {
      return List.of(list.at(pattern.line(), pattern + " selects no file: correct or remove it"));
    }
    return pattern.unusedAlternatives(taken).stream()
        .map(
            part ->
                "'%s' in %s selects no file: %s"
                    .formatted(
                        part,
                        pattern,
                        part.equals(part.strip()) ? "correct or remove it" : "remove the space"))
        .map(text -> list.at(pattern.line(), text))
        .toList();
  }

  private List<String> ambiguousNames() {
    List<Path> same =
        grouped(files.all().stream().map(ListedFiles.Item::input).distinct(), Path::getFileName)
            .values()
            .stream()
            .filter(paths -> paths.size() > 1)
            .flatMap(List::stream)
            .toList();
    return list.signedPaths() || same.isEmpty()
        ? List.of()
        : List.of(
            list.about(
                "approvers cannot tell files of one name apart (%s): add signed-paths = true"
                    .formatted(some(same))));
  }

  /** Compares existing results with their rules, since no request names the authority. */
  private List<String> timestamps(boolean signing) throws IOException {
    List<String> found = new ArrayList<>();
    for (SigningList.Rule rule : list.rules()) {
      boolean wanted = rule.option(FormatOptions.TIMESTAMP_URL).isPresent();
      List<Path> stamped = new ArrayList<>();
      List<Path> bare = new ArrayList<>();
      for (ListedFiles.Item item : byRule.getOrDefault(rule, List.of())) {
        if ((wanted || signing)
            && rule.format().isPresent()
            && Files.isRegularFile(item.result())) {
          FormatSigning.stampable(rule.formatName(), item.input(), item.result())
              .forEach(one -> (one.stamped() ? stamped : bare).add(item.result()));
        }
      }
      if (wanted && !bare.isEmpty()) {
        found.add(
            list.at(
                rule.line(),
                "no time stamp is in " + some(bare) + ": run 'sign --list' with --force"));
      } else if (signing && !stamped.isEmpty()) {
        found.add(
            list.at(
                rule.line(),
                "the time stamps in %s are kept: if you have changed 'timestamp-url', add --force"
                    .formatted(some(stamped))));
      }
    }
    return found;
  }

  private List<String> counts() {
    List<ListPattern> exceptions = exceptions();
    List<String> found = new ArrayList<>();
    grouped(
            unlisted.paths().stream(),
            file -> exceptions.stream().anyMatch(one -> one.matches(file)))
        .forEach(
            (excepted, paths) ->
                found.add(
                    list.about(
                        "%s %s %s: %s"
                            .formatted(
                                excepted ? "'except' leaves out" : "no rule takes",
                                paths.size(),
                                paths.size() == 1 ? "file" : "files",
                                some(paths)))));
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

  private static String some(Collection<?> all) {
    return all.stream().limit(EXAMPLES).map(String::valueOf).collect(Collectors.joining(", "))
        + (all.size() > EXAMPLES ? " and " + (all.size() - EXAMPLES) + " more" : "");
  }
}
