package io.countersign.deploy.simulate.internal.life;

import io.countersign.deploy.cli.CountersignCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import picocli.CommandLine;

/**
 * A command as the real command line parses it.
 *
 * @param name such as {@code device replace}
 */
record Typed(String name, List<String> operands, Map<String, List<String>> options) {
  private static final Map<List<String>, Typed> PARSED = new ConcurrentHashMap<>();

  /**
   * @throws CommandLine.ParameterException if the words are no command
   */
  static Typed of(List<String> words) {
    return PARSED.computeIfAbsent(words, all -> parse(all.toArray(String[]::new)));
  }

  private static Typed parse(String[] words) {
    CommandLine.ParseResult parsed = CountersignCommand.commandLine(words).parseArgs(words);
    List<String> path = new ArrayList<>();
    while (parsed.hasSubcommand()) {
      parsed = parsed.subcommand();
      path.add(parsed.commandSpec().name());
    }
    return new Typed(
        String.join(" ", path),
        parsed.matchedPositionalsSet().stream()
            .flatMap(one -> one.stringValues().stream())
            .toList(),
        parsed.matchedOptionsSet().stream()
            .collect(
                Collectors.toMap(
                    one -> one.longestName(), one -> List.copyOf(one.stringValues()))));
  }

  boolean has(String option) {
    return options.containsKey(option);
  }

  List<String> values(String option) {
    return options.getOrDefault(option, List.of());
  }

  Optional<Integer> number(String option) {
    return values(option).stream().map(Integer::valueOf).findFirst();
  }
}
