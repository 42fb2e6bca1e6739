package io.countersign.deploy.cli.internal.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.deploy.cli.CountersignCommand;
import io.countersign.deploy.cli.internal.help.CommandPage;
import io.countersign.deploy.manual.GeneratedPage;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Keeps docs/reference/cli.md equal to the picocli model. It lives with the lab commands because
 * the page includes them.
 */
class CliReferenceIT {
  /** The number of commands from which an option is described only once. */
  private static final int COMMON = 4;

  @Test
  void referencePageIsCurrent() throws IOException {
    String expected = markdown(new CommandPage(CountersignCommand.commandLine().getCommandSpec()));

    assertThat(expected).contains("## countersign lab drill chaos\n");
    GeneratedPage.requireCurrent("cli.md", getClass(), expected);
  }

  private static String markdown(CommandPage root) {
    StringBuilder out = new StringBuilder("# Command reference\n\n");
    out.append("Results go to standard output; progress and errors go to standard error.\n");
    out.append("Every command accepts `--help` and `--version`.\n");
    Map<Map.Entry<String, String>, Long> uses =
        root.tree()
            .flatMap(page -> arguments(page).entrySet().stream())
            .collect(
                Collectors.groupingBy(
                    Map.Entry::copyOf, LinkedHashMap::new, Collectors.counting()));
    // Of two meanings of one label, only the more frequent is the common one.
    Map<String, String> common = new TreeMap<>();
    uses.entrySet().stream()
        .filter(use -> use.getValue() >= COMMON && use.getKey().getKey().startsWith("-"))
        .sorted(Map.Entry.comparingByValue())
        .forEach(use -> common.put(use.getKey().getKey(), use.getKey().getValue()));
    out.append(
        "\n## Common options\n\nAn option in a command's synopsis has this meaning, unless the command's own table describes it.\n");
    table(common, out);
    root.tree().forEach(page -> section(page, common, out));
    return out.toString();
  }

  private static void section(CommandPage page, Map<String, String> common, StringBuilder out) {
    out.append(
        "\n## " + page.spec().qualifiedName() + "\n\n```text\n" + page.synopsis() + "\n```\n");
    for (String paragraph : page.paragraphs()) {
      out.append(
          paragraph.startsWith(CommandPage.EXAMPLE)
              ? "\nExample: `" + paragraph.substring(CommandPage.EXAMPLE.length()) + "`\n"
              : "\n" + escape(paragraph) + "\n");
    }
    Map<String, String> own = arguments(page);
    own.entrySet().removeAll(common.entrySet());
    table(own, out);
    if (!page.children().isEmpty()) {
      out.append("\n| Command | Summary |\n|---|---|\n");
      for (CommandPage child : page.children()) {
        out.append(
            "| [%s](#%s) | %s |\n"
                .formatted(
                    child.spec().name(), child.spec().qualifiedName("-"), escape(child.summary())));
      }
    }
  }

  private static Map<String, String> arguments(CommandPage page) {
    Map<String, String> arguments = page.arguments();
    arguments.keySet().removeAll(List.of("-h, --help", "-V, --version"));
    return arguments;
  }

  private static void table(Map<String, String> arguments, StringBuilder out) {
    if (!arguments.isEmpty()) {
      out.append("\n| Argument | Description |\n|---|---|\n");
      arguments.forEach((label, text) ->
          out.append("| `" + label.replace("|", "\\|") + "` | " + escape(text) + " |\n"));
    }
  }

  /** Formats environment variables as code, so that Markdown does not read them as mathematics. */
  private static String escape(String text) {
    return text.replace("|", "\\|").replaceAll("\\$[A-Z_][A-Z0-9_]*", "`$0`");
  }
}
