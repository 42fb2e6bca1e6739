package io.countersign.deploy.cli.internal.backup;

import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.cli.internal.terminal.WordsPrompt;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Option;

/** The options with which someone confirms that a file is from whom they think. */
final class Words {
  @Option(
      names = "--words",
      paramLabel = "WORDS",
      description =
          "The words that a file's maker read to you, in quotes; once for each file (default: a prompt).")
  private List<String> given = new ArrayList<>();

  /** Fails unless the words were given, or are confirmed now. */
  void require(String maker, String words, BufferedReader answers) throws IOException {
    if (given.isEmpty()) {
      Console.say("The file from %s has the words: %s".formatted(maker, words));
      if (!WordsPrompt.confirms(maker, answers)) {
        throw new CommandFailure(
            ExitCode.LOCAL,
            "the words are not confirmed, so nothing was done: answer yes, or give --words");
      }
    } else if (given.stream()
        .noneMatch(
            one -> one.toLowerCase(Locale.ROOT).replaceAll("[\\s,]+", " ").strip().equals(words))) {
      throw new CommandFailure(
          ExitCode.REFUSED,
          "the file from "
              + maker
              + " has other words than --words, so it may be someone else's: get it again");
    }
  }
}
