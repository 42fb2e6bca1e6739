package io.countersign.admin.internal.approving;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.file.ReleasePaths;
import io.countersign.client.internal.format.DetachedSignatures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * An index, by name and by path, of the directory in which an approver has their own copies of a
 * release's files.
 *
 * <p>A release can include files in linked directories, so those are searched too, last and once
 * each. Too many files in the directory itself are an error. A link may lead anywhere, so its
 * search just stops at the limit.
 */
final class CopyIndex {
  private static final int MAX_FILES = 100_000;

  private final ReleasePaths tree = new ReleasePaths();
  private final Path top;
  private final Map<String, Set<Path>> byName = new HashMap<>();
  private final List<Path> unlinkedFiles = new ArrayList<>();
  private final Deque<Path> links = new ArrayDeque<>();
  private final Set<Path> searched = new HashSet<>();
  private int entriesSeen;

  CopyIndex(Path directory) throws IOException {
    top = directory.toRealPath();
    search(top, /* linked= */ false);
    if (entriesSeen >= MAX_FILES) {
      throw new AdminException(
          Reason.LOCAL,
          directory + " holds " + MAX_FILES + " files or more: name a smaller directory");
    }
    while (!links.isEmpty()) {
      Path link = links.remove();
      if (!top.startsWith(link.toRealPath())) {
        search(link, /* linked= */ true);
      }
    }
  }

  private void search(Path start, boolean linked) throws IOException {
    Deque<Path> folders = new ArrayDeque<>(List.of(start));
    while (!folders.isEmpty() && entriesSeen < MAX_FILES) {
      Path folder = folders.pop();
      if ((linked && !Files.isReadable(folder)) || !searched.add(folder.toRealPath())) {
        continue;
      }
      for (Path child : tree.children(folder).values().stream().flatMap(List::stream).toList()) {
        entriesSeen++;
        if (Files.isDirectory(child)) {
          (Files.isSymbolicLink(child) ? links : folders).add(child);
        } else if (Files.isRegularFile(child)) {
          for (String name :
              List.of(String.valueOf(child.getFileName()), DetachedSignatures.shortName(child))) {
            byName.computeIfAbsent(ReleasePaths.name(name), first -> new TreeSet<>()).add(child);
          }
          if (!linked) {
            unlinkedFiles.add(child);
          }
        }
      }
    }
  }

  Path top() {
    return top;
  }

  /** Returns the files with this name, in any directory. */
  Set<Path> named(String name) {
    return byName.getOrDefault(ReleasePaths.name(name), Set.of());
  }

  /** Returns the files at this relative path. */
  List<Path> at(String path) throws IOException {
    return tree.find(top, path).stream().filter(Files::isRegularFile).toList();
  }

  /** Returns the files outside linked directories. */
  List<Path> unlinkedFiles() {
    return unlinkedFiles;
  }

  /** Returns a file's path as a release would have it. */
  String path(Path copy) {
    return ReleasePaths.path(top.relativize(copy));
  }
}
