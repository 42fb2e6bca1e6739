package io.countersign.admin.internal.approving;

import io.countersign.admin.internal.file.ReleasePaths;
import io.countersign.client.internal.DocumentDigests;
import io.countersign.client.internal.format.Terms;
import io.countersign.client.internal.formats.KeyFacts;
import io.countersign.client.internal.openpgp.AptReleaseDates;
import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.internal.subject.NamedFile;
import io.countersign.protocol.internal.subject.SignedPath;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.SafeText;
import io.countersign.sheets.internal.documents.CopyComparison;
import io.countersign.sheets.internal.documents.CopyComparison.Verdict;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Pairs each entry of a batch, a list of documents to sign, with the approver's own copy of that
 * file, and compares the two.
 *
 * <p>If the requester signed the entry's path, only the copy at that path counts. Otherwise any
 * copy with the entry's file name may match, but a copy is not used for a second entry while
 * another of that name is unused. Not thread-safe.
 */
final class CopyPairing {

  /**
   * After this many entries without a match, only one copy of a name is tried unless a digest
   * selects it, so that the time stays linear.
   */
  private static final int MAX_FAILED_SEARCHES = 20;

  private static final int MAX_COPIES_TRIED = 20;

  private static final String ADVICE = ". The requester can sign paths with a signing list";

  record Compared(Path copy, CopyComparison result) {
    boolean matches() {
      return result.verdict() == Verdict.MATCHES;
    }
  }

  private final CopyIndex index;
  private final Set<String> texts;
  private final IndexFollower indexes;
  private final Map<List<String>, Map<String, List<Path>>> byDigest = new HashMap<>();

  /** The copies that no entry has matched yet, by {@link #pairingKey}. */
  private final Map<List<Object>, Set<Path>> unused = new HashMap<>();

  /** The copies whose digest an entry states, by {@link #pairingKey}. */
  private final Map<List<Object>, Set<Path>> reserved = new HashMap<>();

  private final Set<String> warnedNames = new HashSet<>();
  private int failedSearches;

  CopyPairing(Path directory) throws IOException {
    this(directory, Set.of(), new IndexFollower(Optional.empty(), /* full= */ false));
  }

  /**
   * @param texts the signed texts that the approver has confirmed
   */
  CopyPairing(Path directory, Set<String> texts, IndexFollower indexes) throws IOException {
    this.texts = texts;
    this.indexes = indexes;
    this.index = new CopyIndex(directory);
  }

  /**
   * Reserves for each entry a copy with the digest that it states, so that the order of the entries
   * does not matter.
   */
  void reserve(List<SigningRequest> entries) throws IOException {
    for (SigningRequest entry : entries) {
      String name = name(entry);
      if (SignedPath.of(entry).isEmpty() && index.named(name).size() > 1) {
        Set<Path> taken =
            reserved.computeIfAbsent(pairingKey(name, entry), first -> new HashSet<>());
        withStatedDigest(name, entry).stream()
            .filter(copy -> !taken.contains(copy))
            .findFirst()
            .ifPresent(taken::add);
      }
    }
  }

  private Stream<Path> unreserved(SigningRequest entry, Set<Path> free) {
    Set<Path> taken = reserved.getOrDefault(pairingKey(name(entry), entry), Set.of());
    return free.stream().filter(copy -> !taken.contains(copy));
  }

  private String name(SigningRequest entry) {
    return ReleasePaths.name(
        entry.subject() == null && !index.named(entry.name()).isEmpty()
            ? entry.name()
            : NamedFile.nameOf(entry));
  }

  /**
   * Returns the comparison with the entry's copy; empty if there is none. Call once per entry. A
   * match holds only once the copy has been given to the {@link IndexFollower}.
   */
  Optional<Compared> compare(SigningRequest entry, KeyFacts key, Optional<Octets> content)
      throws IOException {
    Optional<String> path = SignedPath.of(entry);
    if (path.isPresent()) {
      return bestComparison(entry, key, content, rivals(entry).stream());
    }
    String name = name(entry);
    Set<Path> all = index.named(name);
    Set<Path> free =
        unused.computeIfAbsent(pairingKey(name, entry), first -> new LinkedHashSet<>(all));
    Optional<Compared> found = bestComparison(entry, key, content, candidates(entry, all, free));
    if (found.filter(Compared::matches).isEmpty()) {
      failedSearches += found.isPresent() ? 1 : 0;
      return found;
    }
    Path copy = found.orElseThrow().copy();
    CopyComparison result = found.orElseThrow().result();
    if (!free.remove(copy)) {
      // Two rules that differ only in their result give equal entries for one file.
      result =
          result.warning(
              "an earlier entry has the same copy, so a second file of this name was not compared"
                  + ADVICE);
    }
    if (all.size() > 1 && warnedNames.add(name) && digests(name, "SHA-256").size() > 1) {
      result =
          result.warning(
              "%s could be exchanged unnoticed, because no path is signed%s"
                  .formatted(
                      SafeText.line(
                          all.stream().map(index::path).collect(Collectors.joining(", "))),
                      ADVICE));
    }
    return Optional.of(new Compared(copy, result));
  }

  /** Returns the files at an entry's path, the requester's last, or else those of its name. */
  private Collection<Path> rivals(SigningRequest entry) throws IOException {
    Optional<String> path = SignedPath.of(entry);
    return path.isEmpty()
        ? index.named(name(entry))
        : Stream.concat(index.at(path.get()).stream(), indexes.requestersAt(path.get()).stream())
            .toList();
  }

  /**
   * Returns the copies to compare with an entry that has no signed path.
   *
   * @param sameName all copies with the entry's file name
   * @param free those of them that no entry has matched yet
   */
  private Stream<Path> candidates(SigningRequest entry, Set<Path> sameName, Set<Path> free)
      throws IOException {
    List<Path> exact = sameName.size() > 1 ? withStatedDigest(name(entry), entry) : List.of();
    if (!exact.isEmpty()) {
      Optional<Path> freeAndExact = exact.stream().filter(free::contains).findFirst();
      return Stream.of(
          freeAndExact.or(() -> unreserved(entry, free).findFirst()).orElse(exact.get(0)));
    }
    boolean anyUnreserved = unreserved(entry, free).findAny().isPresent();
    int limit = failedSearches < MAX_FAILED_SEARCHES ? sameName.size() : 1;
    return (anyUnreserved ? unreserved(entry, free) : sameName.stream()).limit(limit);
  }

  /**
   * Returns the copies that an entry refers to: by its path, or else its digest, or else its name.
   */
  private Collection<Path> namedBy(SigningRequest entry) throws IOException {
    Optional<String> path = SignedPath.of(entry);
    if (path.isPresent()) {
      return index.at(path.get());
    }
    String name = name(entry);
    Set<Path> sameName = index.named(name);
    List<Path> exact = sameName.size() > 1 ? withStatedDigest(name, entry) : List.of();
    return exact.isEmpty() ? sameName : exact;
  }

  /**
   * Returns the paths of the copies that no entry names. Hidden files are left out, as in a list.
   */
  List<String> omittedBy(List<SigningRequest> entries) throws IOException {
    Set<Path> named = new HashSet<>();
    for (SigningRequest entry : entries) {
      for (Path copy : namedBy(entry)) {
        named.add(copy.resolveSibling("").toRealPath().resolve(copy.getFileName()));
      }
    }
    List<Path> omitted = new ArrayList<>();
    for (Path copy : index.unlinkedFiles()) {
      if (!named.contains(copy) && !indexes.accountsFor(copy)) {
        omitted.add(copy);
      }
    }
    return omitted.stream()
        .map(index::path)
        .filter(path -> !("/" + path).contains("/."))
        .sorted()
        .toList();
  }

  /** Returns the copies that may match an entry, whether or not they have matched another. */
  List<Path> possible(SigningRequest entry) throws IOException {
    String name = NamedFile.nameOf(entry);
    Set<Path> all = index.named(name);
    // While they are few, all are tried, since a copy with an embedded signature has another hash.
    return all.size() > MAX_COPIES_TRIED && !withStatedDigest(name, entry).isEmpty()
        ? withStatedDigest(name, entry).subList(0, 1)
        : List.copyOf(all);
  }

  /**
   * Returns why a missing entry's file does not count, or where the only one of its name is, or
   * else nothing.
   */
  String hint(SigningRequest entry) throws IOException {
    Collection<Path> rivals = rivals(entry);
    for (Path file : rivals) {
      Optional<String> why = indexes.whyNoCopy(index.top(), file, rivals);
      if (why.isPresent()) {
        return " (" + why.get() + ")";
      }
    }
    Set<Path> sameName = index.named(NamedFile.nameOf(entry));
    return sameName.size() == 1
        ? " (only " + SafeText.line(index.path(sameName.iterator().next())) + ")"
        : "";
  }

  /** Compares until a copy matches without a warning, and returns the most definite result. */
  private Optional<Compared> bestComparison(
      SigningRequest entry, KeyFacts key, Optional<Octets> content, Stream<Path> copies)
      throws IOException {
    Map<Verdict, Compared> found = new EnumMap<>(Verdict.class);
    for (Iterator<Path> each = copies.iterator(); each.hasNext(); ) {
      Path copy = each.next();
      if (indexes.whyNoCopy(index.top(), copy, rivals(entry)).isPresent()) {
        continue;
      }
      Compared compared =
          new Compared(
              copy,
              AptReleaseDates.asStated(
                  entry,
                  copy,
                  dated -> CopyComparison.of(entry, key, content, dated, texts::contains)));
      if (compared.matches() && compared.result().warnings().isEmpty()) {
        return Optional.of(compared);
      }
      found.putIfAbsent(compared.result().verdict(), compared);
    }
    return found.values().stream().findFirst();
  }

  /** Returns a value that is equal for entries which sign files of one name in the same way. */
  private static List<Object> pairingKey(String name, SigningRequest entry) {
    Optional<NamedFile> file = NamedFile.of(entry);
    Map<String, String> parameters =
        new HashMap<>(file.map(NamedFile::parameters).orElse(Map.of()));
    parameters.remove(Terms.TIME);
    return List.of(
        name,
        entry.purpose(),
        entry.alg(),
        file.map(NamedFile::format).filter(format -> !format.isEmpty()).orElse("raw"),
        parameters);
  }

  private List<Path> withStatedDigest(String name, SigningRequest entry) throws IOException {
    FileSubject subject = entry.subject();
    return subject == null
        ? digests(name, entry.algorithm().hashAlgorithm()).getOrDefault(entry.digest(), List.of())
        : digests(name, "SHA-256").getOrDefault(subject.sha256(), List.of());
  }

  /** Returns the copies of one name by their digest, which is computed once. */
  private Map<String, List<Path>> digests(String name, String hash) throws IOException {
    Map<String, List<Path>> found =
        byDigest.computeIfAbsent(List.of(name, hash), first -> new HashMap<>());
    if (found.isEmpty()) {
      for (Path copy : index.named(name)) {
        found
            .computeIfAbsent(DocumentDigests.hash(hash, copy).hex(), first -> new ArrayList<>())
            .add(copy);
      }
    }
    return found;
  }
}
