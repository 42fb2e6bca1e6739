package io.countersign.admin.internal.file;

import io.countersign.client.internal.PendingRequests;
import io.countersign.protocol.internal.subject.SignedPath;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;

/**
 * Finds local files by the relative paths that a release gives them, in the same way for asking,
 * approving, collecting and verifying. The console's {@code core/pairing.js} follows the same
 * rules.
 *
 * <p>File names are compared in the form of {@link #name}, since file systems store accents
 * differently. A path may lead through a linked directory. Each step is looked up in a directory's
 * listing, so a path that a requester chose is never opened. Listings are read once. Thread-safe.
 */
public final class ReleasePaths {
  private final Map<Path, Map<String, List<Path>>> listings = new HashMap<>();

  /** Returns a file's name in the form that is compared: printable, with composed accents. */
  public static String name(String name) {
    return SignedPath.composed(PendingRequests.printable(name));
  }

  /** Returns the {@link #name}s of a relative path, joined by slashes. */
  public static String path(Path relative) {
    return StreamSupport.stream(relative.spliterator(), false)
        .map(step -> name(step.toString()))
        .collect(Collectors.joining("/"));
  }

  /** Returns a directory's content by {@link #name}, or nothing if it is no directory. */
  public synchronized Map<String, List<Path>> children(Path folder) throws IOException {
    Map<String, List<Path>> found = listings.get(folder);
    if (found == null) {
      found = new TreeMap<>();
      if (Files.isDirectory(folder)) {
        try (DirectoryStream<Path> children = Files.newDirectoryStream(folder)) {
          for (Path child : children) {
            found
                .computeIfAbsent(
                    name(String.valueOf(child.getFileName())), first -> new ArrayList<>())
                .add(child);
          }
        }
        found.values().forEach(same -> same.sort(null));
      }
      listings.put(folder, found);
    }
    return found;
  }

  /**
   * Returns the files and directories with this slash-separated path below {@code top}. There can
   * be several, whose accents are encoded differently.
   */
  public List<Path> find(Path top, String path) throws IOException {
    List<Path> found = List.of(top);
    for (String step : path.split("/", -1)) {
      List<Path> next = new ArrayList<>();
      for (Path folder : found) {
        next.addAll(children(folder).getOrDefault(name(step), List.of()));
      }
      found = next;
    }
    return found;
  }

  /** Resolves a relative path, and encodes the accents of each existing step as the disk does. */
  public Path spelled(Path top, Path relative) throws IOException {
    Path found = top;
    for (Path step : relative) {
      Path given = found.resolve(step);
      String wanted = SignedPath.composed(step.toString());
      found =
          Files.exists(given)
              ? given
              : children(found).getOrDefault(name(wanted), List.of()).stream()
                  .filter(child ->
                      SignedPath.composed(String.valueOf(child.getFileName())).equals(wanted))
                  .findFirst()
                  .orElse(given);
    }
    return found;
  }
}
