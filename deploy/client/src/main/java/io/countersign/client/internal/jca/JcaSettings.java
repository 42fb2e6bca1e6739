package io.countersign.client.internal.jca;

import io.countersign.client.internal.tool.ToolSettings;
import io.countersign.protocol.internal.text.Printable;
import io.countersign.protocol.time.internal.Durations;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads the provider's settings. Each comes from the provider's argument, or else the system
 * property {@code countersign.jca.NAME}, or else the variable {@code COUNTERSIGN_JCA_NAME}.
 */
final class JcaSettings {
  private static final List<String> NAMES =
      List.of("conf", "certificates", "wait", "grant", "name", "note");

  private JcaSettings() {}

  /**
   * @param argument comma-separated {@code NAME=VALUE} pairs
   * @throws IllegalArgumentException if a setting is unknown or malformed
   */
  static ToolSettings read(
      String argument,
      Function<String, @Nullable String> properties,
      Function<String, @Nullable String> environment) {
    Map<String, String> given = pairs(argument);
    Function<String, Optional<String>> setting =
        name ->
            present(given.get(name))
                .or(() -> present(properties.apply("countersign.jca." + name)))
                .or(() ->
                    present(environment.apply("COUNTERSIGN_JCA_" + name.toUpperCase(Locale.ROOT))));
    return new ToolSettings(
        setting.apply("conf").map(Path::of).orElseGet(() -> localConf(properties, environment)),
        List.of(),
        setting.apply("certificates").map(Path::of),
        Durations.parse(setting.apply("wait").orElse("5m"), ChronoUnit.SECONDS),
        setting.apply("grant"),
        setting.apply("name").orElse("jca"),
        setting.apply("note").orElse(""));
  }

  private static Map<String, String> pairs(String argument) {
    Map<String, String> pairs = new HashMap<>();
    for (String pair : argument.split(",", -1)) {
      if (pair.isBlank()) {
        continue;
      }
      String[] parts = pair.split("=", 2);
      String name = parts[0].strip();
      if (parts.length != 2 || !NAMES.contains(name) || pairs.put(name, parts[1]) != null) {
        throw new IllegalArgumentException(
            "cannot use '%s' in the provider's argument: write NAME=VALUE,... with each of %s at most once"
                .formatted(Printable.of(pair), String.join(", ", NAMES)));
      }
    }
    return pairs;
  }

  /** Returns the {@code client.conf} that the command line would use. */
  private static Path localConf(
      Function<String, @Nullable String> properties,
      Function<String, @Nullable String> environment) {
    String home =
        present(environment.apply("COUNTERSIGN_HOME"))
            .orElseGet(() -> properties.apply("user.home") + "/.countersign");
    String ring = present(environment.apply("COUNTERSIGN_RING")).orElse("local");
    return Path.of(home, "rings", ring, "client", "client.conf");
  }

  private static Optional<String> present(@Nullable String value) {
    return Optional.ofNullable(value).map(String::strip).filter(text -> !text.isEmpty());
  }
}
