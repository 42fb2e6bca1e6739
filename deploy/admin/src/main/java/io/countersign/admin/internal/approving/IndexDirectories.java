package io.countersign.admin.internal.approving;

import io.countersign.admin.internal.index.IndexCheck;
import io.countersign.admin.internal.index.IndexKind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Tells whether a file lies in apt's {@code dists} or dnf's {@code repodata} directory. Such a file
 * does not count as the approver's own copy, because approvers may take those directories from the
 * requester. Not thread-safe.
 */
final class IndexDirectories {
  private static final Map<String, IndexKind> INDEXES =
      Map.of("Release", IndexKind.RELEASE, "repomd.xml", IndexKind.REPOMD);

  private final Map<Path, Boolean> known = new HashMap<>();

  /**
   * Returns true if a file is in such a directory below {@code top}, by its given path or its real
   * one.
   */
  boolean hold(Path top, Path file) throws IOException {
    return anyBetween(top, file) || anyBetween(top.toRealPath(), file.toRealPath());
  }

  /** Checks each directory from the file's parent up to, but not including, {@code top}. */
  private boolean anyBetween(Path top, Path file) throws IOException {
    for (Path folder = file.getParent();
        folder != null && folder.startsWith(top) && !folder.equals(top);
        folder = folder.getParent()) {
      String name = String.valueOf(folder.getFileName()).toLowerCase(Locale.ROOT);
      if (name.equals("repodata") || (name.equals("dists") && isApts(folder))) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns true if a {@code dists} directory holds a {@code Release} or lies beside {@code pool}.
   * Other builds use that name too.
   */
  private boolean isApts(Path dists) throws IOException {
    Boolean found = known.get(dists);
    if (found == null) {
      try (Stream<Path> all = Files.walk(dists, FileVisitOption.FOLLOW_LINKS)) {
        found =
            Files.exists(dists.resolveSibling("pool"))
                || all.anyMatch(file -> file.endsWith("Release"));
      } catch (UncheckedIOException e) {
        throw e.getCause();
      }
      known.put(dists, found);
    }
    return found;
  }

  /** Returns true for a {@code Release} or a {@code repomd.xml}, by both name and content. */
  static boolean isIndex(Path file) throws IOException {
    String name = String.valueOf(file.getFileName());
    return INDEXES.containsKey(name)
        && Files.isRegularFile(file)
        && IndexCheck.kindOf(name, file).equals(Optional.of(INDEXES.get(name)));
  }

  /**
   * Returns the {@code Release} or {@code repomd.xml} in the file's directory, or else in the
   * nearest one above it.
   */
  static Optional<Path> indexOf(Path top, Path file) throws IOException {
    for (Path folder = file.getParent();
        folder != null && folder.startsWith(top);
        folder = folder.getParent()) {
      for (String name : INDEXES.keySet()) {
        if (isIndex(folder.resolve(name))) {
          return Optional.of(folder.resolve(name));
        }
      }
    }
    return Optional.empty();
  }
}
