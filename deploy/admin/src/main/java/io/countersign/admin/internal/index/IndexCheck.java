package io.countersign.admin.internal.index;

import static io.countersign.admin.internal.index.IndexPaths.shown;
import static java.util.stream.Collectors.joining;

import io.countersign.client.internal.DocumentDigests;
import io.countersign.protocol.time.internal.Durations;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Checks an index, such as apt's {@code Release}, before an approver lets it be signed. To follow
 * an index is to check every file that it lists, directly or through other lists. Each must match
 * the approver's own copy, or have no copy and the same entry in the index that is published now.
 */
public final class IndexCheck {
  /** How much of a file is read first to recognise it. */
  static final int HEAD_BYTES = 64 * 1024;

  /** The size limit of the index that is signed. Those that it names may be larger. */
  public static final int MAX_BYTES = 16 * 1024 * 1024;

  private static final List<IndexFormat> FORMATS =
      List.of(
          // The first that recognises a file reads it.
          new AptFormat(), new RepomdFormat(), new ChecksumFormat());

  /** How far the requester's clock may be ahead. apt allows the same. */
  private static final Duration CLOCK_ERROR = Duration.ofSeconds(10);

  private static final int MOST_NAMED = 10;

  /** Gets the path of each file that matches, and may still refuse it. */
  @FunctionalInterface
  public interface Matched {
    void accept(String path) throws IOException;
  }

  private final DirectoryFiles copies;
  private final Clock clock;
  private final Optional<PublishedRepository> repository;
  private final RequestersFiles requesters;

  /**
   * @param directory has the approver's copies, and no path leaves it
   * @param repository without it, every file needs a copy
   */
  public IndexCheck(
      Path directory,
      Clock clock,
      Optional<PublishedRepository> repository,
      RequestersFiles requesters) {
    this.copies = new DirectoryFiles(directory);
    this.clock = clock;
    this.repository = repository;
    this.requesters = requesters;
  }

  /**
   * Returns true if clients would take a file for an index, so that comparing its bytes is not
   * enough. It reads on while a checksum, the hashes of a {@code Release} or the root of XML may
   * still come.
   */
  public static boolean isIndex(String path, Path file) throws IOException {
    for (int limit = HEAD_BYTES; ; limit *= 4) {
      byte[] start = start(file, limit);
      if (formatOf(path, start).isPresent()) {
        return true;
      }
      if (start.length < limit
          || limit >= MAX_BYTES
          || !(ChecksumFormat.mayGoOn(start)
              || AptFormat.mayGoOn(start)
              || RepomdFormat.mayGoOn(start))) {
        return false;
      }
    }
  }

  /** Returns empty if a file is no index. */
  public static Optional<IndexKind> kindOf(String path, Path file) throws IOException {
    if (!isIndex(path, file)) {
      return Optional.empty();
    }
    byte[] content = read(file);
    return formatOf(path, content).map(format -> format.kind(content));
  }

  /** Reads one byte more than an index may have, so that a longer one is refused. */
  public static byte[] read(Path index) throws IOException {
    return start(index, MAX_BYTES + 1);
  }

  private static byte[] start(Path file, int limit) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return in.readNBytes(limit);
    }
  }

  /** Returns the {@code Date} of apt's {@code Release}; empty for any other index. */
  public static Optional<Instant> dateOf(String path, byte[] content) {
    return formatOf(path, content)
        .filter(AptFormat.class::isInstance)
        .flatMap(_ -> AptRelease.parse(path, content).date());
  }

  static Optional<IndexFormat> formatOf(String path, byte[] content) {
    return FORMATS.stream().filter(format -> format.recognises(path, content)).findFirst();
  }

  /**
   * Checks an index, its dates and every file that it reaches.
   *
   * @param given the index's path, from the approver's directory
   * @param signed the index that is to be signed
   * @param own the approver's copy of it
   * @param indexes has the further indexes. Their hashes are signed, so they may be the requester's
   * @throws IndexException if it is refused
   * @throws IOException if a copy or the published repository cannot be read
   */
  public IndexResult follow(
      String given, byte[] signed, byte[] own, IndexFiles indexes, Matched matched)
      throws IOException {
    String path = IndexPaths.normal(given);
    IndexFormat format =
        formatOf(path, signed)
            .orElseThrow(() -> new IndexException(shown(path) + " is not an index"));
    requireSize(path, signed);
    requireSize(path, own);
    if (!Arrays.equals(signed, own)) {
      requireSameButForDates(format, path, signed, own);
    }
    // An approver who names the published repository has taken the requester's indexes.
    Index index =
        repository.isEmpty()
            ? format.readOwn(path, signed, indexes)
            : format.read(path, signed, indexes);
    requireCurrent(path, index);
    Optional<Index> published = published(format, path, index);
    published.ifPresent(earlier -> requireSuccessor(path, earlier, index));
    return compare(path, index, published, matched);
  }

  static void requireSize(String path, byte[] content) {
    if (content.length > MAX_BYTES) {
      throw new IndexException(
          "%s is larger than %d MiB, which is too much to check: split it"
              .formatted(shown(path), MAX_BYTES >> 20));
    }
  }

  private static void requireSameButForDates(
      IndexFormat format, String path, byte[] signed, byte[] own) {
    List<String> differences = format.differences(path, signed, own);
    if (!differences.isEmpty()) {
      throw new IndexException(
          "%s differs from your copy in more than its dates (%s): find out why with the requester"
              .formatted(shown(path), IndexPaths.some(differences)));
    }
    Optional<Duration> allowed = format.validity(path, own);
    Optional<Duration> asked = format.validity(path, signed);
    if (isLonger(asked, allowed)) {
      throw new IndexException(
          "%s %s, but your copy %s: ask for an index whose Valid-Until is no further from its Date"
              .formatted(shown(path), lasts(asked), lasts(allowed)));
    }
  }

  private void requireCurrent(String path, Index index) {
    Instant now = clock.instant();
    if (index.date().filter(now.plus(CLOCK_ERROR)::isBefore).isPresent()) {
      throw new IndexException(
          "%s is dated %s, which is in the future: check your clock, or ask for a new index"
              .formatted(shown(path), index.date().get()));
    }
    if (index.validUntil().filter(now::isAfter).isPresent()) {
      throw new IndexException(
          "%s expired at %s: ask for a new index".formatted(shown(path), index.validUntil().get()));
    }
  }

  private Optional<Index> published(IndexFormat format, String path, Index next)
      throws IOException {
    Optional<byte[]> content =
        repository.isEmpty() ? Optional.empty() : repository.get().signedIndex(path);
    if (content.isEmpty()) {
      return Optional.empty();
    }
    try {
      return Optional.of(format.readPublished(path, content.get(), repository.get().files(), next));
    } catch (IndexException e) {
      throw new IndexException("in the published repository, " + e.getMessage());
    }
  }

  private void requireSuccessor(String path, Index published, Index index) {
    String step =
        "check the address of the published repository, or do without it and compare every file";
    if (!published.identity().equals(index.identity())) {
      throw new IndexException(
          "the published %s is of another repository (%s, not %s): %s"
              .formatted(shown(path), shown(published.identity()), shown(index.identity()), step));
    }
    if (published.validUntil().filter(clock.instant()::isAfter).isPresent()) {
      throw new IndexException(
          "the published %s expired at %s: %s"
              .formatted(shown(path), published.validUntil().get(), step));
    }
    Optional<Instant> earliest = published.date();
    if (earliest.isPresent() && index.date().orElse(Instant.MIN).isBefore(earliest.get())) {
      throw new IndexException(
          "%s %s, but the published one is dated %s: ask for a new index"
              .formatted(
                  shown(path),
                  index.date().map(date -> "is dated " + date).orElse("has no date"),
                  earliest.get()));
    }
  }

  private IndexResult compare(String path, Index index, Optional<Index> published, Matched matched)
      throws IOException {
    Set<IndexedFile.Key> known = new HashSet<>();
    published.ifPresent(earlier -> earlier.files().forEach(file -> known.add(file.key())));
    Map<String, List<IndexedFile>> byPath = new LinkedHashMap<>();
    for (IndexedFile file : index.files()) {
      byPath.computeIfAbsent(file.path(), _ -> new ArrayList<>(1)).add(file);
    }
    int compared = 0;
    int refused = 0;
    List<String> differing = new ArrayList<>();
    List<String> missing = new ArrayList<>();
    for (List<IndexedFile> entries : byPath.values()) {
      try {
        entries.forEach(entry -> Hashes.requireStrong(entry.path(), entry.digests().keySet()));
        String file = entries.getFirst().path();
        Optional<Path> copy = copies.find(file);
        if (copy.isEmpty() && !entries.stream().allMatch(entry -> known.contains(entry.key()))) {
          copy = requesters.find(file);
          if (copy.isEmpty()) {
            throw noCopy(path, file, published.isPresent());
          }
        }
        if (copy.isPresent()) {
          requireMatch(path, index, entries, copy.get());
          matched.accept(file);
          compared++;
        }
      } catch (IndexException e) {
        refused++;
        List<String> problems = e.isOnlyMissing() ? missing : differing;
        if (problems.size() < MOST_NAMED) {
          problems.add(e.getMessage());
        }
      }
    }
    if (refused > 0) {
      throw new IndexException(
          Stream.concat(differing.stream(), missing.stream())
                  .limit(MOST_NAMED)
                  .collect(joining(";\n"))
              + (refused > MOST_NAMED ? ";\nand " + (refused - MOST_NAMED) + " more" : ""),
          /* onlyMissing= */ differing.isEmpty());
    }
    return new IndexResult(
        compared,
        byPath.size() - compared,
        published.map(earlier -> changes(earlier, index, known)),
        published.flatMap(Index::date),
        index.validUntil(),
        warnings(index, published),
        index.notes());
  }

  /**
   * Returns the index's warnings, and one if it is valid for longer than the published index. An
   * approver who took the requester's index has no validity of their own to compare.
   */
  private static List<String> warnings(Index index, Optional<Index> published) {
    List<String> warnings = new ArrayList<>();
    Optional<Duration> before = published.flatMap(IndexCheck::validity);
    Optional<Duration> now = validity(index);
    if (isLonger(now, before)) {
      warnings.add("it %s, but the published index %s".formatted(lasts(now), lasts(before)));
    }
    warnings.addAll(index.warnings(published));
    return List.copyOf(warnings);
  }

  private static Optional<Duration> validity(Index index) {
    return validity(index.date(), index.validUntil());
  }

  /** Returns how long after its date an index expires, or empty if it never does. */
  static Optional<Duration> validity(Optional<Instant> date, Optional<Instant> validUntil) {
    return date.flatMap(start -> validUntil.map(end -> Duration.between(start, end)));
  }

  /** Returns true if the first validity is longer than the second. An empty one never ends. */
  private static boolean isLonger(Optional<Duration> span, Optional<Duration> than) {
    return than.isPresent() && (span.isEmpty() || span.get().compareTo(than.get()) > 0);
  }

  private static String lasts(Optional<Duration> span) {
    return span.map(time -> "is valid for " + Durations.text(time)).orElse("never expires");
  }

  /**
   * Returns what differs between two indexes, by package.
   *
   * @param known the keys of the published entries; it is used up, to save memory
   */
  private static List<PackageChange> changes(
      Index published, Index index, Set<IndexedFile.Key> known) {
    List<IndexedFile> differing = new ArrayList<>();
    index.files().stream().filter(file -> !known.remove(file.key())).forEach(differing::add);
    published.files().stream().filter(file -> known.contains(file.key())).forEach(differing::add);
    return PackageChanges.between(published, index, differing);
  }

  private static IndexException noCopy(String path, String file, boolean published) {
    return IndexException.missing(
        published
            ? "%s is new or changed in %s, and you have no copy: put your own at that path"
                .formatted(shown(file), shown(path))
            : "%s names %s, and you have no copy: put your own at that path, or name the published repository if it is unchanged"
                .formatted(shown(path), shown(file)));
  }

  private void requireMatch(String path, Index index, List<IndexedFile> entries, Path copy)
      throws IOException {
    String file = entries.getFirst().path();
    Optional<Path> match = fits(entries, copy) ? Optional.of(copy) : signedForm(entries, file);
    if (match.isEmpty()) {
      throw new IndexException(
          "your copy of %s differs from the file that %s names: find out why with the requester"
              .formatted(shown(file), shown(path)));
    }
    for (IndexedFile entry : entries) {
      index.requireAgrees(entry, match.get());
    }
  }

  private Optional<Path> signedForm(List<IndexedFile> entries, String file) throws IOException {
    Optional<Path> signed = requesters.find(file);
    return signed.isPresent() && fits(entries, signed.get()) ? signed : Optional.empty();
  }

  /** Checks every hash, because clients differ in which they check. */
  private static boolean fits(List<IndexedFile> entries, Path file) throws IOException {
    Set<String> hashes = new HashSet<>();
    entries.forEach(
        entry -> entry.digests().keySet().forEach(name -> hashes.addAll(Hashes.meantBy(name))));
    DocumentDigests found;
    try (InputStream in = Files.newInputStream(file)) {
      found = DocumentDigests.read(in, hashes);
    }
    return entries.stream()
        .allMatch(entry ->
            entry.size().orElse(found.size()) == found.size()
                && entry.digests().entrySet().stream()
                    .allMatch(hash ->
                        Hashes.meantBy(hash.getKey()).stream()
                            .anyMatch(name -> found.under(name).hex().equals(hash.getValue()))));
  }
}
