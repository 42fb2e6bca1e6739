package io.countersign.deploy.manual;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Checks the relative links and anchors of Markdown pages. It needs only the JDK, so {@code java
 * Links.java DIRECTORY} checks an unpacked tarball.
 */
public final class Links {
  private static final Pattern LINK = Pattern.compile("\\]\\(([^)\\s]+)\\)");
  private static final Pattern HEADING = Pattern.compile("(?m)^#{1,6} +(.+)$");
  private static final Pattern FENCED = Pattern.compile("(?ms)^ *```.*?^ *```");

  private Links() {}

  /** Checks {@code README.md} and {@code docs} in the given directory; exits with 1 on a fault. */
  public static void main(String[] arguments) throws IOException {
    Path root = Path.of(arguments[0]).toAbsolutePath().normalize();
    List<String> broken = broken(root.resolve("README.md"), root.resolve("docs"));
    broken.forEach(System.err::println);
    System.exit(broken.isEmpty() ? 0 : 1);
  }

  /** Returns the README and all pages under {@code docs}. */
  static List<Path> pages(Path readme, Path docs) throws IOException {
    try (Stream<Path> files = Files.walk(docs)) {
      return Stream.concat(Stream.of(readme), files.filter(Links::isPage).sorted()).toList();
    }
  }

  /**
   * Returns one line for each link that does not resolve, or leads to a file that is not shipped.
   */
  static List<String> broken(Path readme, Path docs) throws IOException {
    List<String> broken = new ArrayList<>();
    for (Path page : pages(readme, docs)) {
      Matcher link = LINK.matcher(prose(page).replaceAll("`[^`\n]*`", ""));
      while (link.find()) {
        String href = link.group(1);
        if (href.matches("[a-z]+:.*")) {
          continue;
        }
        String[] parts = href.split("#", 2);
        Path target = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]).normalize();
        if (!Files.exists(target)) {
          broken.add(page + ": " + href + ": no such file");
        } else if (!target.startsWith(docs) && !target.equals(readme)) {
          broken.add(page + ": " + href + ": outside the manual");
        } else if (parts.length == 2 && !(isPage(target) && anchors(target).contains(parts[1]))) {
          broken.add(page + ": " + href + ": no such heading");
        }
      }
    }
    return broken;
  }

  /** Returns a page's text without its fenced code blocks. */
  static String prose(Path page) throws IOException {
    return FENCED.matcher(Files.readString(page)).replaceAll("");
  }

  private static boolean isPage(Path file) {
    return file.toString().endsWith(".md");
  }

  /** Returns the anchors that GitHub gives to a page's headings. */
  private static Set<String> anchors(Path page) throws IOException {
    Set<String> anchors = new HashSet<>();
    Matcher heading = HEADING.matcher(prose(page));
    while (heading.find()) {
      String text = heading.group(1).strip().toLowerCase(Locale.ROOT);
      String slug = text.replaceAll("[^\\p{L}\\p{N} _-]", "").replace(' ', '-');
      String anchor = slug;
      for (int repeat = 1; !anchors.add(anchor); repeat++) {
        anchor = slug + "-" + repeat;
      }
    }
    return anchors;
  }
}
