package io.countersign.deploy.cli.internal.help;

import io.countersign.deploy.cli.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;

/** {@code countersign man-pages}: writes one roff page per command, for packaging. */
@Command(
    name = "man-pages",
    hidden = true,
    description = "Write the man pages into a directory.",
    mixinStandardHelpOptions = true)
public final class ManPagesCommand implements Callable<Integer> {
  @SuppressWarnings("NullAway.Init") // Picocli injects it.
  @CommandLine.Spec
  private CommandSpec spec;

  @Parameters(paramLabel = "DIR", description = "The directory, which is created if necessary.")
  private Path directory = Path.of("");

  @Override
  public Integer call() throws IOException {
    Files.createDirectories(directory);
    for (CommandPage page : new CommandPage(spec.root()).tree().toList()) {
      Files.writeString(directory.resolve(name(page) + ".1"), roff(page));
    }
    return ExitCode.DONE.code();
  }

  private static String name(CommandPage page) {
    return page.spec().qualifiedName("-");
  }

  private static String roff(CommandPage page) {
    StringBuilder out = new StringBuilder();
    out.append(
        ".TH %s 1 \"\" Countersign \"Countersign Manual\"\n.nh\n.ad l\n"
            .formatted(name(page).toUpperCase(Locale.ROOT)));
    out.append(".SH NAME\n").append(text(name(page) + " - " + page.summary()));
    out.append(".SH SYNOPSIS\n").append(text(page.synopsis().replaceAll("\\s+", " ")));
    out.append(".SH DESCRIPTION\n");
    out.append(
        page.paragraphs().stream().map(ManPagesCommand::text).collect(Collectors.joining(".PP\n")));
    out.append(".SH OPTIONS\n");
    page.arguments().forEach((label, description) -> out.append(item(label, description)));
    if (!page.children().isEmpty()) {
      out.append(".SH COMMANDS\n");
      page.children().forEach(child -> out.append(item(name(child) + "(1)", child.summary())));
    }
    if (page.spec().parent() != null) {
      out.append(".SH SEE ALSO\n").append(text(page.spec().parent().qualifiedName("-") + "(1)"));
    }
    return out.toString();
  }

  private static String item(String label, String description) {
    return ".TP\n\\fB" + escape(label) + "\\fR\n" + text(description);
  }

  /** Returns a text line, protected so that a leading dot is not read as a roff request. */
  private static String text(String line) {
    return (line.startsWith(".") ? "\\&" : "") + escape(line) + "\n";
  }

  /** Escapes the characters that roff would interpret or replace with typographic ones. */
  private static String escape(String text) {
    return text.replace("\\", "\\e")
        .replace("-", "\\-")
        .replace("'", "\\(aq")
        .replace("~", "\\(ti");
  }
}
