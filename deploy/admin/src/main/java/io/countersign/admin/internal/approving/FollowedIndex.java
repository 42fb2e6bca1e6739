package io.countersign.admin.internal.approving;

import io.countersign.admin.internal.index.IndexResult;
import io.countersign.admin.internal.index.PackageChange;
import io.countersign.admin.internal.index.PackageChange.Kind;
import io.countersign.protocol.internal.text.Plural;
import io.countersign.sheets.internal.Review;
import io.countersign.sheets.internal.SafeText;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An index whose files have all been checked, as the top of a sheet describes it.
 *
 * @param path from the approver's directory
 * @param sought whether the approver named a published repository
 * @param full whether every change is listed
 */
public record FollowedIndex(String path, IndexResult result, boolean sought, boolean full) {
  private static final int MOST_OF_A_KIND = 10;
  private static final int LONGEST_TEXT = 80;

  /** The form for scripts. It has every change. */
  record Json(
      String path,
      int compared,
      int unchanged,
      boolean published,
      List<PackageChange> changes,
      List<String> notes) {}

  Json json() {
    return new Json(
        path,
        result.compared(),
        result.unchanged(),
        result.changes().isPresent(),
        changes(),
        Stream.concat(result.warnings().stream(), result.notes().stream()).toList());
  }

  static List<String> rows(List<FollowedIndex> all) {
    return all.stream()
        .distinct()
        .flatMap(FollowedIndex::lines)
        .flatMap(FollowedIndex::fold)
        .toList();
  }

  /** Returns the numbers of changes, which are repeated before a person confirms. */
  static List<String> summaries(List<FollowedIndex> all) {
    return all.stream()
        .distinct()
        .filter(index -> index.result.changes().isPresent())
        .flatMap(index -> fold("In %s: %s.".formatted(shown(index.path), index.counts())))
        .toList();
  }

  private static Stream<String> fold(String line) {
    return Review.rows(line).stream();
  }

  private Stream<String> lines() {
    List<String> lines = new ArrayList<>(List.of("index     " + shown(path) + ": " + files()));
    if (result.changes().isPresent()) {
      lines.add("changes   " + counts());
      Stream.of(Kind.values()).forEach(kind -> lines.addAll(lines(kind)));
    } else if (sought) {
      lines.add("WARNING   no such index is published, so removals and downgrades are not shown");
    }
    result.warnings().forEach(warning -> lines.add("WARNING   " + warning));
    result.notes().forEach(note -> lines.add("note      " + note));
    result.validUntil().ifPresent(end -> lines.add("expires   " + end));
    return lines.stream();
  }

  private String files() {
    String compared =
        Plural.count(result.compared(), "file matches", "files match") + " your copies";
    if (result.changes().isEmpty()) {
      return compared;
    }
    return "%s, %s unchanged since the published index%s"
        .formatted(
            compared,
            Plural.count(result.unchanged(), "is", "are"),
            result.publishedDate().map(date -> " of " + date).orElse(""));
  }

  private String counts() {
    return Stream.of(Kind.ADDED, Kind.REMOVED, Kind.UPGRADED, Kind.DOWNGRADED, Kind.REPLACED)
        .filter(kind -> kind != Kind.REPLACED || !of(kind).isEmpty())
        .map(kind -> of(kind).size() + " " + word(kind))
        .collect(Collectors.joining(", "));
  }

  private List<String> lines(Kind kind) {
    List<PackageChange> all = of(kind);
    int listed = full ? all.size() : Math.min(all.size(), MOST_OF_A_KIND);
    String label = "%-9s ".formatted(kind == Kind.DOWNGRADED ? "DOWNGRADED" : word(kind));
    List<String> lines = new ArrayList<>();
    all.subList(0, listed).forEach(change -> lines.add(label + describe(change)));
    if (listed < all.size()) {
      lines.add(label + (all.size() - listed) + " more; --full shows each");
    }
    return lines;
  }

  /** Returns a change as safe text, such as {@code widget 1.0 -> 1.1 (all)}. */
  public static String describe(PackageChange change) {
    String versions = joined(" -> ", Stream.of(change.from(), change.to()).distinct());
    String where =
        joined(", ", Stream.concat(Stream.of(change.architecture()), change.lists().stream()));
    return shown(change.name())
        + (versions.isEmpty() ? "" : " " + versions)
        + (where.isEmpty() ? "" : " (" + where + ")");
  }

  private static String joined(String separator, Stream<String> texts) {
    return texts
        .filter(text -> !text.isEmpty())
        .map(FollowedIndex::shown)
        .collect(Collectors.joining(separator));
  }

  /** Returns the first change that takes a package or a version away from users. */
  public Optional<PackageChange> firstLoss() {
    return Stream.of(Kind.DOWNGRADED, Kind.REMOVED).flatMap(kind -> of(kind).stream()).findFirst();
  }

  private List<PackageChange> of(Kind kind) {
    return changes().stream().filter(change -> change.kind() == kind).toList();
  }

  private List<PackageChange> changes() {
    return result.changes().orElse(List.of());
  }

  private static String word(Kind kind) {
    return kind.name().toLowerCase(Locale.ROOT);
  }

  private static String shown(String text) {
    return SafeText.line(text, LONGEST_TEXT);
  }
}
