package io.countersign.admin.internal.signing;

import static io.countersign.admin.internal.signing.ListedFiles.absolute;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the checksums, detached signatures and package indexes that signing will invalidate.
 * Embedding a signature changes a file, such as an RPM, so whatever was computed from the unsigned
 * file no longer fits the one that is published.
 */
final class StaleFiles {
  private static final Pattern SIGNATURE =
      Pattern.compile("(?i)\\.(asc|sig|sign|gpg|p7s|jws|minisig|tsr|sigstore(\\.json)?)$");
  private static final Pattern CHECKSUM = Pattern.compile("(?i)\\.(md5|sha\\d+)(sum)?$");

  /** These hold digests of a file's blocks, for differential downloads, and none of the whole. */
  private static final Pattern BLOCK_MAP = Pattern.compile("(?i)\\.(blockmap|zsync|torrent)$");

  private final ListedFiles files;

  /** The inputs that get an embedded signature, by their absolute path. */
  private final Map<Path, ListedFiles.Item> changed = new LinkedHashMap<>();

  /** A changed package below each directory that has one. */
  private final Map<Path, Path> packages = new HashMap<>();

  private final DigestSearch digests = new DigestSearch(changed.keySet());

  /**
   * A file that was computed from an input before its signature was embedded.
   *
   * @param line the line of the rule that makes or signs the file, or else of the rule that signs
   *     the input
   * @param copy the input, with its signed copy
   */
  record Stale(Path file, int line, ListedFiles.Item copy, Severity severity) {}

  enum Severity {
    /** The list makes or signs the file, so nothing can correct it after the approval. */
    LISTED,
    /** The file belongs to the release, and can be made again. */
    PUBLISHED,
    /** Nothing shows that the file belongs to the release, or its readers can do without it. */
    HARMLESS
  }

  StaleFiles(ListedFiles files) throws IOException {
    this.files = files;
    for (ListedFiles.Item item : files.all()) {
      // A copy of another name does not take the place of its input.
      if (item.rule().embeds()
          && item.result().endsWith(item.input().getFileName())
          && !hasSameContent(item.input(), item.result())) {
        Path input = absolute(item.input());
        changed.put(input, item);
        if (item.rule().formatName().equals("rpm")) {
          for (Path above = input.getParent(); above != null; above = above.getParent()) {
            packages.putIfAbsent(above, input);
          }
        }
      }
    }
  }

  /** Examines the list's inputs and results, and these other files below {@code from}. */
  List<Stale> among(Collection<Path> others) throws IOException {
    List<Stale> found = new ArrayList<>();
    if (changed.isEmpty()) {
      return found;
    }
    Set<Path> seen = new HashSet<>();
    for (ListedFiles.Item item : files.all()) {
      int line = item.rule().line();
      ListedFiles.Item copy = changed.get(absolute(item.input()));
      if (copy != null && !item.rule().embeds()) {
        found.add(new Stale(item.result(), line, copy, Severity.LISTED));
      } else if (copy == null && seen.add(item.input())) {
        describedInput(item.input(), item.input())
            .ifPresent(input ->
                found.add(
                    new Stale(
                        item.input(), line, input, unlessBlockMap(item.input(), Severity.LISTED))));
      }
    }
    for (Path file : others) {
      Path successor = files.list().to().resolve(files.list().below(file));
      boolean replaced = Files.isRegularFile(successor);
      Path content = replaced ? successor : file;
      boolean published =
          replaced
              || withoutSuffix(file, SIGNATURE).or(() -> withoutSuffix(file, CHECKSUM)).isPresent();
      if (Files.isRegularFile(file) && Files.isReadable(file) && Files.isReadable(content)) {
        describedInput(file, content)
            .ifPresent(input ->
                found.add(
                    new Stale(
                        content,
                        input.rule().line(),
                        input,
                        unlessBlockMap(file, published ? Severity.PUBLISHED : Severity.HARMLESS))));
      }
    }
    return found;
  }

  /** An updater downloads the whole file if its block map does not fit. */
  private static Severity unlessBlockMap(Path file, Severity otherwise) {
    return withoutSuffix(file, BLOCK_MAP).isPresent() ? Severity.HARMLESS : otherwise;
  }

  /**
   * Returns a changed input that a file describes.
   *
   * @param content the file, or the one that is published in its place
   */
  private Optional<ListedFiles.Item> describedInput(Path file, Path content) throws IOException {
    Optional<Path> byName = withoutSuffix(file, SIGNATURE).or(() -> withoutSuffix(file, BLOCK_MAP));
    if (absolute(file).endsWith("repodata/repomd.xml")) {
      // Its list of packages is usually packed in a form that Java cannot read.
      byName = Optional.ofNullable(packages.get(absolute(file.resolveSibling(".."))));
    }
    if (byName.isPresent()) {
      return hasSameContent(file, content) ? byName.map(changed::get) : Optional.empty();
    }
    // Two files may have the same content, of which the list changes only one.
    return digests.firstIn(content).map(withoutSuffix(file, CHECKSUM)::orElse).map(changed::get);
  }

  /**
   * Returns the existing file that this one is named after, such as {@code a.rpm} for {@code
   * a.rpm.asc}.
   */
  private static Optional<Path> withoutSuffix(Path file, Pattern suffix) {
    return Optional.of(suffix.matcher(absolute(file).toString()))
        .filter(Matcher::find)
        .map(name -> Path.of(name.replaceFirst("")))
        .filter(Files::isRegularFile);
  }

  private static boolean hasSameContent(Path one, Path other) throws IOException {
    return Files.isRegularFile(other)
        && Files.size(one) == Files.size(other)
        && Files.mismatch(one, other) < 0;
  }
}
