package io.countersign.deploy.cli.internal.ceremony;

import io.countersign.deploy.ceremony.Person;
import io.countersign.deploy.ceremony.TypedAnswer;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.config.internal.TextFile;
import io.countersign.protocol.ceremony.RosterView;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Option;

/** Options for confirming a ceremony's roster (its list of parties and keys) without a prompt. */
final class RosterOptions {
  private static final int WORDS_IN_LINE = 8;

  @Option(
      names = "--accept-roster",
      description = "Accept any roster. Use this only if one person generates all the keys.")
  private boolean accept;

  @Option(
      names = "--roster",
      paramLabel = "HASH",
      defaultValue = "${env:COUNTERSIGN_ROSTER:-}",
      description =
          "Accept only the roster with this hash (default: $COUNTERSIGN_ROSTER, or a prompt).")
  private String hash = "";

  @Option(
      names = "--roster-file",
      paramLabel = "FILE",
      description = "Like --roster, with the hash on the first line of FILE.")
  private Path file = Path.of("");

  @Option(
      names = "--non-interactive",
      description = "Never prompt. Decline the roster unless an option accepts it.")
  private boolean nonInteractive;

  boolean isNonInteractive() {
    return nonInteractive;
  }

  /** Returns false if the options settle the answer, so that standard input is not read. */
  boolean mayAsk() {
    return !accept && !nonInteractive && (hash.isBlank() || !file.toString().isEmpty());
  }

  /** Returns the source of the confirmation: these options, or a prompt. */
  Person person() throws IOException {
    String wanted =
        file.toString().isEmpty() ? hash : TextFile.line(file, 4096).lines().findFirst().orElse("");
    if (accept || !wanted.isBlank() || nonInteractive) {
      return roster -> {
        lines(roster).forEach(Console::say);
        return CompletableFuture.completedFuture(refusal(roster, wanted.strip()));
      };
    }
    return TypedAnswer.from(
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)),
        roster -> {
          lines(roster).forEach(Console::say);
          Console.say("Compare the words aloud. Then type yes, or no and why:");
        },
        () -> {});
  }

  private Optional<String> refusal(RosterView roster, String wanted) {
    if (accept || wanted.equals(roster.hash())) {
      return Optional.empty();
    }
    return Optional.of(
        wanted.isEmpty()
            ? "nobody can be asked: give --roster or --accept-roster"
            : "its hash is " + roster.hash() + ", expected " + wanted);
  }

  private static List<String> lines(RosterView roster) {
    List<String> lines = new ArrayList<>();
    lines.add("THE ROSTER");
    roster
        .parties()
        .forEach(
            one -> lines.add("  %-14s %-20s %s".formatted(one.role(), one.name(), one.serial())));
    lines.add("  software " + roster.software());
    lines.add("  hash     " + roster.hash());
    for (int i = 0; i < roster.words().size(); i += WORDS_IN_LINE) {
      List<String> some =
          roster.words().subList(i, Math.min(roster.words().size(), i + WORDS_IN_LINE));
      lines.add((i == 0 ? "  words    " : "           ") + String.join(" ", some));
    }
    return lines;
  }
}
