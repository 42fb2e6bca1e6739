package io.countersign.deploy.web.internal;

import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.web.internal.Reply;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Serves the pages, scripts, styles and images below one directory of the class path. */
public final class StaticFiles {
  /** It allows no dot or escape before the extension, so no path leaves the directory. */
  private static final Pattern FILE =
      Pattern.compile("(?:[a-z0-9-]{1,40}/){0,3}[a-z0-9-]{1,40}\\.(html|js|css|svg)");

  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html; charset=UTF-8",
          "js", "text/javascript; charset=UTF-8",
          "css", "text/css; charset=UTF-8",
          "svg", "image/svg+xml");

  private StaticFiles() {}

  /**
   * Returns a route for every GET, which therefore comes last.
   *
   * @param directory such as {@code /io/countersign/agent/console/}
   */
  public static WebRoute route(String directory) {
    return WebRoute.get(
        "/", call -> read(directory, call.rest().isEmpty() ? "index.html" : call.rest()));
  }

  private static Reply read(String directory, String name) throws IOException {
    Matcher file = FILE.matcher(name);
    try (InputStream in =
        file.matches() ? StaticFiles.class.getResourceAsStream(directory + name) : null) {
      if (in == null) {
        throw Refusal.notFound("there is no such page");
      }
      return new Reply(200, TYPES.getOrDefault(file.group(1), ""), Octets.of(in.readAllBytes()));
    }
  }
}
