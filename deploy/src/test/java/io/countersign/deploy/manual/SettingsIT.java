package io.countersign.deploy.manual;

import static io.countersign.deploy.manual.ProductSources.matches;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Compares the names of the settings that nodes read with docs/reference/configuration.md. That
 * page cannot be generated, because the readers are code and there is no schema.
 */
class SettingsIT {
  /** The readers of the files that other pages describe: ring files, rules and notifications. */
  private static final List<String> OTHER_READERS =
      List.of(
          "AccessFields",
          "FurtherKeysReader",
          "KeyFields",
          "MachineRulesReader",
          "NotifyConfig",
          "RingFileReader",
          "RulesFile",
          "SetupBlock",
          "SiteFields");

  /** A setting's name, as passed to a method of {@code HoconFields}, or to a helper after one. */
  private static final String READ =
      "(?:\\.(?:has|text|oneOf|texts|number|flag|path|duration|address|endpoint|object|oneOrMore"
          + "|objects)\\(|\\w\\(\\w+,)\\s*\"([a-z0-9-]+)\"";

  private final String page = ProductSources.page("configuration.md");
  private final List<String> examples = matches("(?s)```hocon\n(.*?)```", page).toList();

  @Test
  void thePageNamesEverySettingThatIsRead() {
    Stream<String> readers =
        ProductSources.except(OTHER_READERS).filter(source -> source.contains("HoconFields"));
    Stream<String> spans = matches("(?m)(?:`|^    )([^`\n]+)(?:`|$)", page);
    Set<String> named = words(Stream.concat(examples.stream(), spans)).collect(toSet());

    assertThat(readers.flatMap(source -> matches(READ, source)))
        .contains("vote-deadline", "http-port")
        .filteredOn(setting -> !named.contains(setting))
        .isEmpty();
  }

  @Test
  void everySettingInAnExampleOrTableExists() {
    Set<String> strings = ProductSources.names();
    Stream<String> inExamples =
        examples.stream().flatMap(example -> matches("([a-z][a-z0-9-]*) [={]", example));
    Stream<String> inTables = words(ProductSources.firstColumn("Key|Setting", page));

    assertThat(Stream.concat(inExamples, inTables))
        .contains("archive-after", "vote-deadline")
        .filteredOn(setting -> !strings.contains(setting))
        .isEmpty();
  }

  private static Stream<String> words(Stream<String> texts) {
    return texts.flatMap(text -> matches("([a-z][a-z0-9-]*)", text));
  }
}
