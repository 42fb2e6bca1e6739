package io.countersign.deploy.cli.internal.help;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The documentation of one command as plain text, for man pages and the reference page. */
public record CommandPage(CommandSpec spec) {
  /** Prefix of a description paragraph that holds a command line, which is never wrapped. */
  public static final String EXAMPLE = "Example: ";

  /** Returns this page and those of all visible commands below it, depth first. */
  public Stream<CommandPage> tree() {
    return Stream.concat(Stream.of(this), children().stream().flatMap(CommandPage::tree));
  }

  public List<CommandPage> children() {
    return spec.subcommands().values().stream()
        .map(CommandLine::getCommandSpec)
        .filter(child -> !child.usageMessage().hidden())
        .map(CommandPage::new)
        .toList();
  }

  /** Returns the paragraphs of the description. The first is the summary. */
  public List<String> paragraphs() {
    return List.of(spec.usageMessage().description());
  }

  public String summary() {
    return paragraphs().get(0);
  }

  public String synopsis() {
    return new Help(spec, Help.defaultColorScheme(Help.Ansi.OFF)).synopsis(0).stripTrailing();
  }

  /** Returns descriptions by label: the parameters in order, then the options by name. */
  public Map<String, String> arguments() {
    Map<String, String> arguments = new LinkedHashMap<>();
    Stream.<ArgSpec>concat(
            spec.positionalParameters().stream(),
            spec.options().stream().sorted(Comparator.comparing(OptionSpec::longestName)))
        .filter(argument -> !argument.hidden())
        .forEach(
            argument -> arguments.put(label(argument), String.join(" ", argument.description())));
    return arguments;
  }

  private static String label(ArgSpec argument) {
    if (argument instanceof OptionSpec option) {
      return String.join(", ", option.names())
          + (option.arity().max() > 0 ? " " + option.paramLabel() : "");
    }
    return argument.paramLabel();
  }
}
