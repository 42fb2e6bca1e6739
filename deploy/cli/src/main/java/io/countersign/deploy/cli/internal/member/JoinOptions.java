package io.countersign.deploy.cli.internal.member;

import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.cli.internal.terminal.WordsPrompt;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Option;

/** The options of the commands that read join requests and write a welcome file. */
public final class JoinOptions {
  @Option(
      names = {"-o", "--output"},
      paramLabel = "FILE",
      description = "The welcome file for the party (default: NAME.welcome).")
  private String output = "";

  @Option(
      names = "--words",
      paramLabel = "WORDS",
      split = ",",
      description = "The words that each join request must have (default: a prompt).")
  private List<String> words = List.of();

  @Option(
      names = "--accept-enrolments",
      description =
          "Do not compare words. Use this only if you created the join requests yourself.")
  private boolean accept;

  /**
   * A join request, as people compare it.
   *
   * @param listed true if the ring has the party already, so that nobody is asked again
   */
  record Claim(String name, String words, boolean listed) {}

  String output() {
    return output;
  }

  /** Has somebody vouch for each request: it proves possession of keys, but not whose they are. */
  void confirm(List<Claim> claims, boolean nonInteractive) throws IOException {
    if (!words.isEmpty() && !words.equals(claims.stream().map(Claim::words).toList())) {
      throw new CommandFailure(
          ExitCode.INTEGRITY,
          "the join request has other words than --words, so nothing was changed: get the file"
              + " again from its maker");
    }
    BufferedReader answers = WordsPrompt.answers(nonInteractive);
    for (Claim claim : claims) {
      if (words.isEmpty() && !claim.listed()) {
        confirm(claim, answers);
      }
    }
  }

  private void confirm(Claim claim, BufferedReader answers) throws IOException {
    Console.say("The join request of %s has the words: %s".formatted(claim.name(), claim.words()));
    if (!accept && !WordsPrompt.confirms("the maker of " + claim.name(), answers)) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "the join request of %s is not confirmed, so nothing was changed: answer yes, or give --words or --accept-enrolments"
              .formatted(claim.name()));
    }
  }
}
