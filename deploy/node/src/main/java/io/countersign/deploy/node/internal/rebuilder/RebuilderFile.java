package io.countersign.deploy.node.internal.rebuilder;

import com.typesafe.config.ConfigUtil;
import io.countersign.deploy.config.internal.Hocon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The file beside an approvers' node's {@code node.conf} that names the directory of its builds.
 *
 * @param published the URL or directory at which those builds are published
 */
public record RebuilderFile(Path builds, Optional<String> published) {
  public static final String NAME = "rebuilder.conf";

  public String text() {
    return "version = 1\nbuilds = "
        + ConfigUtil.quoteString(builds.toString())
        + "\n"
        + published.map(place -> "published = " + ConfigUtil.quoteString(place) + "\n").orElse("");
  }

  /**
   * Reads a node's file.
   *
   * @throws IOException if the file or the directory cannot be used, with a sentence that says why
   */
  public static RebuilderFile read(Path node) throws IOException {
    Path file = node.resolve(NAME);
    if (!Files.isRegularFile(file)) {
      throw new IOException(
          "it has no " + NAME + ": run 'countersign node configure NODE --builds DIR'");
    }
    List<String> problems = new ArrayList<>();
    Map<String, Object> settings = Hocon.parse(file, problems::add).root().unwrapped();
    if (!problems.isEmpty()) {
      throw new IOException(String.join("; ", problems));
    }
    Optional<String> published =
        settings.get("published") instanceof String place
                && place.matches("(?i)(/|https?://)[^\\x00]*")
            ? Optional.of(place)
            : Optional.empty();
    if (settings.size() == (published.isPresent() ? 3 : 2)
        && String.valueOf(settings.get("version")).equals("1")
        && settings.get("builds") instanceof String builds
        && builds.startsWith("/")
        && !builds.contains("\0")) {
      return new RebuilderFile(usable(Path.of(builds)), published);
    }
    throw new IOException(
        NAME
            + " must have only 'version = 1' and 'builds', an absolute path, and may have 'published', a URL or an absolute path");
  }

  /** Returns the real path of a directory that this user can read, and not everyone can write. */
  public static Path usable(Path builds) throws IOException {
    if (!Files.isDirectory(builds) || !Files.isReadable(builds) || !Files.isExecutable(builds)) {
      throw new IOException(
          "%s is no directory that the user %s can read: create it, or give that right"
              .formatted(builds, System.getProperty("user.name")));
    }
    if (Files.getPosixFilePermissions(builds).contains(PosixFilePermission.OTHERS_WRITE)) {
      throw new IOException(
          "every user could leave a build in %1$s: run 'chmod o-w %1$s'".formatted(builds));
    }
    return builds.toRealPath();
  }
}
