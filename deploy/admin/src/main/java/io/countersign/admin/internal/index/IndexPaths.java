package io.countersign.admin.internal.index;

import static java.util.stream.Collectors.joining;

import io.countersign.sheets.internal.SafeText;
import java.util.List;
import java.util.StringJoiner;

/** Paths as indexes state them: relative, and with slashes. */
final class IndexPaths {
  private static final int MAX_LENGTH = 1024;
  private static final int MAX_SHOWN = 200;
  private static final int MOST_NAMED = 5;

  private IndexPaths() {}

  /**
   * Returns a path without empty parts and single dots.
   *
   * @throws IndexException if it could leave its root on any system
   */
  static String normal(String path) {
    if (path.length() > MAX_LENGTH) {
      throw new IndexException(
          "the path %s is longer than %d characters: shorten it"
              .formatted(shown(path), MAX_LENGTH));
    }
    StringJoiner normal = new StringJoiner("/");
    for (String part : path.split("/", -1)) {
      if (part.equals("..")) {
        throw leaves(path);
      }
      if (!part.isEmpty() && !part.equals(".")) {
        normal.add(part);
      }
    }
    String result = normal.length() == path.length() ? path : normal.toString();
    if (result.isEmpty() || path.startsWith("/") || hasDrive(result) || !isPlain(result)) {
      throw leaves(path);
    }
    return result;
  }

  private static boolean hasDrive(String path) {
    return path.length() > 1 && path.charAt(1) == ':';
  }

  private static boolean isPlain(String path) {
    for (int i = 0; i < path.length(); i++) {
      if (path.charAt(i) < ' ' || path.charAt(i) == '\\') {
        return false;
      }
    }
    return true;
  }

  /** Returns the directory of a path with its last slash, or "" for the root. */
  static String directory(String path) {
    return path.substring(0, path.lastIndexOf('/') + 1);
  }

  static String name(String path) {
    return path.substring(path.lastIndexOf('/') + 1);
  }

  /** Returns a path, or other text of an index, as a message may quote it. */
  static String shown(String text) {
    return SafeText.line(text, MAX_SHOWN);
  }

  /** Returns the first few of some paths, as a message may quote them. */
  static String some(List<String> paths) {
    int more = paths.size() - MOST_NAMED;
    return paths.stream().limit(MOST_NAMED).map(IndexPaths::shown).collect(joining(", "))
        + (more > 0 ? " and " + more + " more" : "");
  }

  static IndexException leaves(String path) {
    return new IndexException(
        "the path %s leaves the repository's directory: ask for an index whose files are all inside it"
            .formatted(shown(path)));
  }
}
