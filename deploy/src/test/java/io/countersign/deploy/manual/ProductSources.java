package io.countersign.deploy.manual;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The text of the product's Java sources, and of the reference pages that describe them. */
final class ProductSources {
  private static final Path ROOT = ManualIT.repositoryRoot();
  private static final List<Source> SOURCES = sources();

  private record Source(String type, String text) {}

  private ProductSources() {}

  /** Returns the text of each main source file outside the lab. */
  static Stream<String> all() {
    return SOURCES.stream().map(Source::text);
  }

  /** Returns the same, without the files of these types. */
  static Stream<String> except(List<String> types) {
    return SOURCES.stream().filter(source -> !types.contains(source.type())).map(Source::text);
  }

  /** Returns the source of the only top-level type with this simple name. */
  static String of(String type) {
    List<Source> found = SOURCES.stream().filter(source -> source.type().equals(type)).toList();

    assertThat(found.size()).as("the number of files %s.java", type).isOne();
    return found.getFirst().text();
  }

  /** Returns the string literals that consist of lower-case letters, digits and hyphens. */
  static Set<String> names() {
    return all().flatMap(source -> matches("\"([a-z0-9-]+)\"", source)).collect(toSet());
  }

  /** Returns the text of a page in docs/reference. */
  static String page(String name) {
    return read(ROOT.resolve("deploy/docs/reference").resolve(name));
  }

  /** Returns the first group of each match. */
  static Stream<String> matches(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1));
  }

  /** Returns the code spans in the first column of each table whose first heading matches. */
  static Stream<String> firstColumn(String heading, String page) {
    return matches("(?m)^\\| (?:" + heading + ") \\|.*\n((?:\\|.*\n)+)", page)
        .flatMap(table -> matches("(?m)^\\|([^|]+)", table))
        .flatMap(cell -> matches("`([^`]+)`", cell));
  }

  private static List<Source> sources() {
    try {
      return ManualIT.files(".*\\.java").stream()
          .filter(file -> file.toString().contains("/src/main/"))
          .filter(file -> !file.startsWith(ROOT.resolve("deploy/lab")))
          .map(file -> new Source(file.getFileName().toString().replace(".java", ""), read(file)))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
