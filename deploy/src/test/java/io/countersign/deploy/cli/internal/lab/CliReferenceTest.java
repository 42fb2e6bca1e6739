package io.countersign.deploy.cli.internal.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.deploy.cli.CountersignCommand;
import io.countersign.deploy.cli.internal.help.CommandPage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Keeps docs/reference/cli.md equal to the picocli model. It lives with the lab commands because
 * the page includes them.
 */
class CliReferenceTest {
  private static final String REGENERATE = "countersign.regenerate";
  private static final String HOW =
      "mvn test -Dtest=CliReferenceTest -Dsurefire.failIfNoSpecifiedTests=false -D"
          + REGENERATE
          + "=true";

  @Test
  void referencePageIsCurrent() throws IOException {
    String expected = markdown(new CommandPage(CountersignCommand.commandLine().getCommandSpec()));
    Path docs = Files.isDirectory(Path.of("docs")) ? Path.of("docs") : Path.of("../docs");
    Path page = docs.resolve("reference/cli.md");
    if (Boolean.getBoolean(REGENERATE)) {
      Files.writeString(page, expected);
    }

    assertThat(expected).contains("## countersign drill chaos\n");
    assertThat(page).as("The page is out of date. Regenerate it with: " + HOW).hasContent(expected);
  }

  private static String markdown(CommandPage root) {
    StringBuilder out = new StringBuilder("# Command reference\n\n");
    out.append("<!-- Generated from the help texts. Regenerate with: " + HOW + " -->\n\n");
    out.append("Results go to standard output; progress and errors go to standard error.\n");
    out.append("Every command accepts `--help` and `--version`.\n");
    root.tree().forEach(page -> section(page, out));
    return out.toString();
  }

  private static void section(CommandPage page, StringBuilder out) {
    out.append(
        "\n## " + page.spec().qualifiedName() + "\n\n```text\n" + page.synopsis() + "\n```\n");
    for (String paragraph : page.paragraphs()) {
      out.append(
          paragraph.startsWith(CommandPage.EXAMPLE)
              ? "\nExample: `" + paragraph.substring(CommandPage.EXAMPLE.length()) + "`\n"
              : "\n" + escape(paragraph) + "\n");
    }
    Map<String, String> arguments = page.arguments();
    arguments.keySet().removeAll(List.of("-h, --help", "-V, --version"));
    if (!arguments.isEmpty()) {
      out.append("\n| Argument | Description |\n|---|---|\n");
      arguments.forEach(
          (label, text) ->
              out.append("| `" + label.replace("|", "\\|") + "` | " + escape(text) + " |\n"));
    }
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

  /** Formats environment variables as code, so that Markdown does not read them as mathematics. */
  private static String escape(String text) {
    return text.replace("|", "\\|").replaceAll("\\$[A-Z_]+", "`$0`");
  }
}
