package io.countersign.admin.internal.signing;

import static io.countersign.admin.internal.signing.ListedFiles.absolute;

import io.countersign.client.internal.DocumentDigests;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Accounts for everything in the directory of a release's results, all of which is published. A
 * file must be a verified result or input, a copy of such an input, or named with its digest in a
 * signed index. Otherwise the list's {@code except} must name it. Not thread-safe.
 */
final class PublishedFiles {
  private static final int MAX_NAMED = 20;

  /** Nobody can make two files with one such digest. */
  private static final List<String> STRONG_HASHES = List.of("SHA-256", "SHA-512");

  private final SigningList list;
  private final List<SigningList> withEarlier;
  private final List<ListedFiles> rounds;
  private final Map<List<Object>, Octets> digests = new HashMap<>();
  private final Set<Path> further = new TreeSet<>();
  private final Set<Path> irregular = new TreeSet<>();
  private final List<String> misfits = new ArrayList<>();

  /**
   * @param rounds verified rounds of one release, the first of which names the directory
   */
  PublishedFiles(List<ListedFiles> rounds) throws IOException {
    this.rounds = rounds;
    list = rounds.get(0).list();
    withEarlier = ReleaseRounds.withEarlier(list);
    Set<Path> inputs = new TreeSet<>();
    rounds.forEach(round -> round.all().forEach(item -> inputs.add(absolute(item.input()))));
    List<Path> excepted = classify(inputs);
    removeCopies();
    for (Deque<Path> indexes = new ArrayDeque<>(inputs); !indexes.isEmpty(); ) {
      Path index = indexes.pop();
      Optional<IndexText> text = IndexText.read(index);
      if (text.isPresent()) {
        checkDigests(index, text.get());
        indexes.addAll(removeNamed(text.get()));
      }
    }
    for (Path file : excepted) {
      Optional<IndexText> text = IndexText.read(file);
      if (text.isPresent()) {
        checkDigests(file, text.get());
      }
    }
  }

  /** Returns true if some files may be those of another round. */
  boolean hasFurtherFiles() {
    return !further.isEmpty();
  }

  /** Returns the reasons for which the directory must not be published. */
  List<String> rejections() {
    List<String> found = new ArrayList<>(misfits.subList(0, Math.min(misfits.size(), MAX_NAMED)));
    if (!irregular.isEmpty()) {
      found.add(
          "no signature covers a link or special file, as %s: remove it, or put the file itself there"
              .formatted(named(irregular)));
    }
    if (!further.isEmpty()) {
      found.add(
          "this release does not cover %s: remove that from '%s', name it in a signed index, or name it in the list's 'except'"
              .formatted(named(further), list.to()));
    }
    return found.stream().map(list::about).toList();
  }

  /** Sorts the directory's files, and returns the regular ones that {@code except} names. */
  private List<Path> classify(Set<Path> inputs) throws IOException {
    Set<Path> known = new HashSet<>(inputs);
    Set<Path> results = new HashSet<>();
    for (ListedFiles round : rounds) {
      round.all().forEach(item -> results.add(absolute(item.result())));
    }
    known.addAll(results);
    known.addAll(ownFiles());
    Path top = list.to().toRealPath();
    List<Path> excepted = new ArrayList<>();
    Map<SigningList, List<ListPattern>> exceptions = new HashMap<>();
    withEarlier.forEach(one -> exceptions.put(one, ListPattern.all(one, one.except())));
    for (Path found : filesBelow(top)) {
      Path file = absolute(list.to()).resolve(top.relativize(found));
      boolean regular =
          Files.isRegularFile(found, LinkOption.NOFOLLOW_LINKS)
              || (inputs.contains(file) && found.toRealPath().startsWith(top));
      if (known.contains(file)) {
        if (!regular) {
          irregular.add(file);
        }
      } else if (isExcepted(file, exceptions)
          && (regular || results.stream().noneMatch(result -> result.startsWith(file)))) {
        if (regular) {
          excepted.add(file);
        }
      } else {
        (regular ? further : irregular).add(file);
      }
    }
    return excepted;
  }

  /** A pattern names a file below its list's {@code to} as it would below {@code from}. */
  private static boolean isExcepted(Path file, Map<SigningList, List<ListPattern>> exceptions) {
    for (var patterns : exceptions.entrySet()) {
      Path to = absolute(patterns.getKey().to());
      if (file.startsWith(to)) {
        Path asInput = patterns.getKey().from().resolve(to.relativize(file));
        if (patterns.getValue().stream().anyMatch(pattern -> pattern.matches(asInput))) {
          return true;
        }
      }
    }
    return false;
  }

  /** Returns the list's own files, which are among the results if those are in the workspace. */
  private Set<Path> ownFiles() throws IOException {
    Set<Path> all = new HashSet<>();
    if (absolute(list.evidence()).startsWith(absolute(list.to()))) {
      // Only what verifying has read, and not all that the list could have written.
      ListEvidence evidence =
          ListEvidence.open(list, ListEvidence.places(rounds.get(0)).getFirst());
      for (ListedFiles.Item item : rounds.get(0).all()) {
        all.add(absolute(evidence.file(item)));
        if (evidence.isRepeatedFor(item)) {
          all.add(absolute(item.evidence()));
        }
      }
      list.receipt().wellFormed().forEach(file -> all.add(absolute(file)));
    }
    all.add(absolute(list.file()));
    list.rules().forEach(rule -> rule.certificate().ifPresent(file -> all.add(absolute(file))));
    return all;
  }

  private static List<Path> filesBelow(Path top) throws IOException {
    try (Stream<Path> all = Files.walk(top)) {
      return all.filter(file -> !Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS)).toList();
    } catch (UncheckedIOException e) {
      throw new IOException(e.getCause());
    }
  }

  /** Accepts the copy of an input beside its detached signature, and nothing else there. */
  private void removeCopies() throws IOException {
    for (ListedFiles round : rounds) {
      for (ListedFiles.Item item : round.all()) {
        Path copy = absolute(item.result()).resolveSibling(item.input().getFileName());
        if (!item.rule().embeds()
            && further.remove(copy)
            && Files.mismatch(copy, item.input()) >= 0) {
          misfits.add(
              "%s is not the %s that was approved: copy it again"
                  .formatted(shown(copy), item.input()));
        }
      }
    }
  }

  /** Accepts and returns the further files that a signed text names. They may be indexes too. */
  private List<Path> removeNamed(IndexText text) throws IOException {
    List<Path> named = new ArrayList<>();
    for (Path file : further) {
      if (describes(text, file)) {
        named.add(file);
      }
    }
    named.forEach(further::remove);
    return named;
  }

  private boolean describes(IndexText text, Path file) throws IOException {
    if (!text.mentions(String.valueOf(file.getFileName()))) {
      return false;
    }
    for (String hash : STRONG_HASHES) {
      Octets digest = digest(hash, file);
      if (Stream.of(
              digest.hex(),
              digest.hex().toUpperCase(Locale.ROOT),
              Base64.getEncoder().encodeToString(digest.toByteArray()))
          .anyMatch(spelled -> text.lists(ListedFiles.portable(file), spelled))) {
        return true;
      }
    }
    return false;
  }

  /** Notes a file for which an index has another digest, such as that of its unsigned form. */
  private void checkDigests(Path index, IndexText text) throws IOException {
    Set<Path> stale = new TreeSet<>();
    for (IndexText.Checksum line : text.checksums()) {
      String hash = DigestSearch.BY_HEX_LENGTH.get(line.digest().length());
      Optional<Path> file = located(index, line.path());
      if (hash != null
          // 'apt-ftparchive release . >Release' lists its own half-written output.
          && file.filter(one -> !one.equals(index)).isPresent()
          && !digest(hash, file.get()).hex().equals(line.digest())) {
        stale.add(file.get());
      }
    }
    if (index.startsWith(absolute(list.to()))) {
      for (ListedFiles.Item item : rounds.stream().flatMap(one -> one.all().stream()).toList()) {
        if (item.rule().embeds()
            && item.result().endsWith(item.input().getFileName())
            && !describes(text, item.result())
            && describes(text, item.input())) {
          stale.add(absolute(item.result()));
        }
      }
    }
    if (!stale.isEmpty()) {
      misfits.add(
          "%s has other checksums than %s: restore those files, or make it again from them"
              .formatted(shown(index), named(stale)));
    }
  }

  /** Returns the file that users get for a path in an index: a result, or else an input. */
  private Optional<Path> located(Path index, String path) {
    try {
      Path named = index.resolveSibling(path).normalize();
      for (SigningList one : withEarlier) {
        List<Path> tops = List.of(absolute(one.to()), absolute(one.from()));
        Optional<Path> found =
            tops.stream()
                .filter(named::startsWith)
                .limit(1)
                .flatMap(top -> tops.stream().map(other -> other.resolve(top.relativize(named))))
                .filter(Files::isRegularFile)
                .findFirst();
        if (found.isPresent()) {
          return found;
        }
      }
      return Optional.empty();
    } catch (InvalidPathException noPath) {
      return Optional.empty();
    }
  }

  private Octets digest(String hash, Path file) throws IOException {
    List<Object> key = List.of(hash, absolute(file));
    Octets digest = digests.get(key);
    if (digest == null) {
      digest = DocumentDigests.hash(hash, file);
      digests.put(key, digest);
    }
    return digest;
  }

  private String named(Collection<Path> files) {
    return files.stream()
            .limit(MAX_NAMED)
            .map(file -> shown(file).toString())
            .collect(Collectors.joining(", "))
        + (files.size() > MAX_NAMED ? " and " + (files.size() - MAX_NAMED) + " more" : "");
  }

  /** Returns a path from the working directory, if it is below that. */
  private static Path shown(Path file) {
    Path here = absolute(Path.of(""));
    return file.startsWith(here) ? here.relativize(file) : file;
  }
}
