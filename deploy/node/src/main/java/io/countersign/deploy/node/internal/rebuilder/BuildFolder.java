package io.countersign.deploy.node.internal.rebuilder;

import io.countersign.agent.internal.Builds;
import io.countersign.agent.internal.Builds.Finding;
import io.countersign.agent.internal.Builds.State;
import io.countersign.assessment.internal.BuildDifference;
import io.countersign.client.internal.DocumentDigests;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.format.DetachedSignatures;
import io.countersign.client.internal.formats.ForeignTrailer;
import io.countersign.client.internal.formats.KeyFacts;
import io.countersign.client.internal.formats.SignedText;
import io.countersign.client.internal.formats.SubjectCheck;
import io.countersign.client.internal.openpgp.AptReleaseDates;
import io.countersign.deploy.config.internal.TextFile;
import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.internal.subject.NamedFile;
import io.countersign.protocol.internal.subject.SignedPath;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.Wire;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * Compares a request's files with those of the same names in the directory of a site's own builds,
 * so that the site approves only what it has reproduced. Not thread-safe.
 */
public final class BuildFolder {
  private static final int MAX_FILES = 100_000;
  private static final int MAX_KNOWN = 10_000;
  private static final Finding MATCH = new Finding(State.MATCHES, "");

  /**
   * The attributes that reveal a changed file. The modification time would not, because a
   * reproducible build fixes it.
   */
  private static final String STAMP = "unix:ino,size,ctime";

  /** The published OpenPGP keys, which prove the fingerprints of imported keys. */
  private static final String CERTIFICATES = "openpgp-keys.asc";

  /** Judges a file that gives a request's bytes, and may be an index. */
  @FunctionalInterface
  private interface Following {
    Finding of(SigningRequest request, Path file) throws IOException;
  }

  private record Compared(
      Octets request, int slot, KeyFacts key, Path file, Map<String, Object> stamp) {}

  /**
   * Caches results, because a waiting request is checked every few seconds and its files may have
   * gigabytes.
   */
  private final Map<Compared, Finding> known = new LinkedHashMap<>(16, 0.75f, true);

  private final Path node;
  private final BuildIndexes indexes;

  public BuildFolder(Path node, BuildIndexes indexes) {
    this.node = node;
    this.indexes = indexes;
  }

  /**
   * Compares all files of a request with the builds. A file that differs is reported before one
   * that is missing. Signed paths must all be found below one directory.
   */
  public Finding compare(Builds.Question question) {
    try {
      List<String> names =
          question.files().stream().map(one -> NamedFile.nameOf(one.request())).toList();
      List<Path> closed = new ArrayList<>();
      RebuilderFile settings = RebuilderFile.read(node);
      Path builds = settings.builds();
      KeyFacts key = keyOf(question, builds);
      Map<String, List<Path>> built = find(builds, Set.copyOf(names), closed);
      List<Map<Path, List<Path>>> placed = new ArrayList<>();
      Map<String, Map<Path, List<Path>>> byPath = byPath(builds, built);
      Set<Path> tops = new TreeSet<>();
      for (Builds.Wanted wanted : question.files()) {
        Optional<String> objection = SignedPath.objection(wanted.request());
        if (objection.isPresent()) {
          return new Finding(State.DIFFERS, objection.get());
        }
        Map<Path, List<Path>> byTop =
            SignedPath.of(wanted.request()).map(byPath::get).orElse(Map.of());
        placed.add(byTop);
        tops.addAll(byTop.keySet());
      }
      Finding result = MATCH;
      for (Path top : tops.isEmpty() ? List.of(builds) : outermost(tops)) {
        Finding found =
            compareAll(
                question,
                key,
                closed,
                (request, file) ->
                    followed(
                        question,
                        new BuildIndexes.Match(
                            request, key.publicKey(), file, SignedPath.of(request).map(_ -> top)),
                        settings),
                slot ->
                    SignedPath.of(question.files().get(slot).request()).isPresent()
                        ? placed.get(slot).getOrDefault(top, List.of())
                        : built.getOrDefault(names.get(slot), List.of()));
        if (found.state() == State.MATCHES) {
          return found;
        }
        // A build that is right so far may be unfinished, and those that differ may be older.
        result = result.state() == State.MISSING ? result : found;
      }
      return result;
    } catch (IOException e) {
      return new Finding(State.MISSING, "cannot read its site's builds: " + Causes.of(e));
    }
  }

  private Finding compareAll(
      Builds.Question question,
      KeyFacts key,
      List<Path> closed,
      Following following,
      IntFunction<List<Path>> copies)
      throws IOException {
    List<String> missing = new ArrayList<>();
    Finding built = MATCH;
    for (int slot = 0; slot < question.files().size(); slot++) {
      Finding found = best(question, key, slot, copies.apply(slot), following);
      if (found.state() == State.DIFFERS) {
        return found;
      }
      if (isUnfinished(found)) {
        built = found;
      } else if (found.state() != State.MATCHES) {
        missing.add(SignedPath.orName(question.files().get(slot).request()));
      }
    }
    return missing.isEmpty()
        ? built
        : new Finding(
            State.MISSING,
            "waits for its site's build of "
                + missing.get(0)
                + (missing.size() == 1 ? "" : " and " + (missing.size() - 1) + " more")
                + (closed.isEmpty() ? "" : "; it may not read " + closed.get(0)));
  }

  /**
   * Indexes files by their path below each directory that may be the top of a build, and then by
   * that top.
   */
  private static Map<String, Map<Path, List<Path>>> byPath(
      Path builds, Map<String, List<Path>> built) {
    Map<String, Map<Path, List<Path>>> index = new HashMap<>();
    for (Path file : built.values().stream().flatMap(List::stream).toList()) {
      for (Path top = file.getParent();
          top != null && top.startsWith(builds);
          top = top.getParent()) {
        index
            .computeIfAbsent(
                SignedPath.composed(top.relativize(file).toString()), _ -> new HashMap<>())
            .put(top, List.of(file));
      }
    }
    return index;
  }

  /**
   * Drops each top that lies in another, so that {@code debug/tool} cannot stand in for {@code
   * tool}.
   */
  private static List<Path> outermost(Set<Path> tops) {
    return tops.stream()
        .filter(top ->
            Stream.iterate(top.getParent(), Objects::nonNull, Path::getParent)
                .noneMatch(tops::contains))
        .toList();
  }

  private static KeyFacts keyOf(Builds.Question question, Path builds) throws IOException {
    KeyFacts listed = KeyFacts.of(question.key(), question.keyAdded());
    Path file = builds.resolve(CERTIFICATES);
    return Files.isRegularFile(file)
        ? listed.with(Octets.of(TextFile.bytes(file, Wire.MAX_CONTENT)))
        : listed;
  }

  private Finding best(
      Builds.Question question, KeyFacts signer, int slot, List<Path> files, Following following)
      throws IOException {
    Finding result = new Finding(State.MISSING, "");
    for (Path file : files) {
      Compared key =
          new Compared(question.request(), slot, signer, file, Files.readAttributes(file, STAMP));
      Finding found = known.get(key);
      if (found == null) {
        Builds.Wanted wanted = question.files().get(slot);
        found =
            AptReleaseDates.asStated(
                wanted.request(), file, dated -> judge(wanted, signer, file, dated));
        known.put(key, found);
        if (known.size() > MAX_KNOWN) {
          known.remove(known.keySet().iterator().next());
        }
      }
      // The result for an index depends on other files too, so it is not kept with this one's.
      if (found.state() == State.MATCHES) {
        found = following.of(question.files().get(slot).request(), file);
      }
      if (found.state() == State.MATCHES) {
        return found;
      }
      result = isUnfinished(result) ? result : found;
    }
    return result;
  }

  /** Returns true for an index that is built, while some of its files are not. */
  private static boolean isUnfinished(Finding found) {
    return found.state() == State.MISSING && !found.detail().isEmpty();
  }

  private Finding followed(
      Builds.Question question, BuildIndexes.Match match, RebuilderFile settings)
      throws IOException {
    return indexes
        .objection(match, settings.published(), question.now())
        .map(why ->
            why.unfinished()
                ? new Finding(State.MISSING, "waits for its site's build: " + why.reason())
                : differs(match.request(), why.reason()))
        .orElse(MATCH);
  }

  /**
   * @param dated the file, with the dates that the request states if it is apt's {@code Release}
   */
  private static Finding judge(Builds.Wanted wanted, KeyFacts key, Path file, Path dated)
      throws IOException {
    SigningRequest request = wanted.request();
    FileSubject subject = request.subject();
    long size = Files.size(dated);
    if (subject == null) {
      if (request.matches(size, DocumentDigests.hash(request.algorithm().hashAlgorithm(), file))) {
        return ForeignTrailer.ends(file) ? unknown(file, ForeignTrailer.REASON) : MATCH;
      }
      return NamedFile.of(request).filter(named -> named.size() >= 0).isPresent()
          ? differs(request, "it does not have the request's digest")
          : unknown(file, "the request does not say how its bytes were made from the file");
    }
    // Machines' rules match the request's name, so that must be the file's name.
    String prefix =
        SignedPath.formatParameters(subject.parameters()).equals(Prepared.COMMENT_PART)
            ? "trusted comment of "
            : "";
    if (!List.of(prefix + subject.name(), prefix + DetachedSignatures.shortName(file))
        .contains(NamedFile.plain(request.name()))) {
      return differs(request, "the request has another name than its file");
    }
    if (size != subject.size()) {
      return differs(request, "it has %d bytes, not %d".formatted(size, subject.size()));
    }
    Optional<String> foreign = key.objection(subject.parameters());
    if (foreign.isPresent()) {
      return unknown(
          file, foreign.get() + "; an imported key needs " + CERTIFICATES + " among the builds");
    }
    SubjectCheck check = SubjectCheck.ofCopy(request, key, wanted.content(), dated);
    return switch (check.verdict()) {
      case CONFIRMED ->
          SignedText.of(check.choices(), wanted.content(), file)
              .map(own ->
                  unknown(file, "no build confirms a --" + own.option() + ", so leave it out"))
              .orElse(MATCH);
      case SAME_CONTENT, DIFFERS, FALSE_CLAIM -> differs(request, check.detail());
      case UNKNOWN -> unknown(file, check.detail());
    };
  }

  private static Finding unknown(Path file, String why) {
    return new Finding(
        State.DIFFERS,
        "its site's build of %s cannot be compared: %s".formatted(file.getFileName(), why));
  }

  private static Finding differs(SigningRequest request, String how) {
    return new Finding(State.DIFFERS, BuildDifference.reason(SignedPath.orName(request), how));
  }

  /**
   * Walks the directory for regular files with these names, without following links. The requester
   * chose the names, so none is used as a path.
   */
  private static Map<String, List<Path>> find(Path builds, Set<String> names, List<Path> closed)
      throws IOException {
    Map<String, List<Path>> found = new HashMap<>();
    Files.walkFileTree(
        builds,
        new SimpleFileVisitor<>() {
          private int seen;

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            if (++seen > MAX_FILES) {
              throw new IOException("there are over " + MAX_FILES + " files: remove old ones");
            }
            String name = String.valueOf(file.getFileName());
            if (attributes.isRegularFile() && names.contains(name)) {
              found.computeIfAbsent(name, _ -> new ArrayList<>()).add(file);
            }
            return FileVisitResult.CONTINUE;
          }

          // Skips an unreadable entry, which the builder may have just removed, and notes denied
          // access.
          @Override
          public FileVisitResult visitFileFailed(Path file, IOException failure) {
            if (failure instanceof AccessDeniedException && !file.endsWith("lost+found")) {
              closed.add(file);
            }
            return FileVisitResult.CONTINUE;
          }
        });
    return found;
  }
}
