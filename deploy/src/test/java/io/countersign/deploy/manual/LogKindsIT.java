package io.countersign.deploy.manual;

import static io.countersign.deploy.manual.ProductSources.matches;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Compares the kinds of log entries in the sources with docs/reference/audit-log.md. That page
 * cannot be generated, because each part of a node builds its own entries.
 */
class LogKindsIT {
  /** Strings beside the code that writes entries, which look like a kind and are none. */
  private static final Set<String> NO_KINDS =
      Set.of(
          "accept-rollback",
          "audit-unavailable",
          "held-keys",
          "link-keys",
          "no-policy",
          "not-enrolled",
          "root-key",
          "service-audit",
          "signed-out",
          "wrong-factor");

  private final String page = ProductSources.page("audit-log.md");

  @Test
  void everyKindInATableExists() {
    Set<String> strings = ProductSources.names();

    assertThat(ProductSources.firstColumn("Kind", page))
        .isNotEmpty()
        .filteredOn(kind -> !strings.contains(kind) && !isComposed(kind, strings))
        .isEmpty();
  }

  @Test
  void thePageNamesEveryKind() {
    assertThat(ProductSources.all().flatMap(LogKindsIT::kinds))
        .contains("request-accepted", "node-beats-refused", "call")
        .filteredOn(kind -> !NO_KINDS.contains(kind) && !page.contains("`" + kind + "`"))
        .isEmpty();
  }

  /** Returns true for a kind that a crypto service builds from an act on a key, or from a state. */
  private static boolean isComposed(String kind, Set<String> strings) {
    String rest = kind.substring(kind.indexOf('-') + 1);
    String state = "State." + rest.toUpperCase(Locale.ROOT);
    return (kind.startsWith("key-") && strings.contains(rest))
        || (kind.startsWith("service-") && ProductSources.all().anyMatch(s -> s.contains(state)));
  }

  /**
   * Returns the kinds that a source file spells out. Many reach {@code LogEntry} through a constant
   * or a method, so every string with a hyphen counts in a file that uses that class.
   */
  private static Stream<String> kinds(String source) {
    return Stream.concat(
        matches("(?:LogEntry\\.of|new RefusalSummary)\\(\\s*\"([a-z-]+)\",", source),
        source.contains("import io.countersign.protocol.log.LogEntry;")
            ? matches("\"([a-z]+(?:-[a-z]+)+)\"", source)
            : Stream.empty());
  }
}
