package io.countersign.deploy.cli.internal.lab;

import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.HomeOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.judge.Judge;
import io.countersign.deploy.judge.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code countersign lab drill judge}: checks the recorded results of a chaos drill again. */
@Command(
    name = "judge",
    description = {
      "Check a chaos drill's results again and rewrite its report.",
      "Exit codes: 0 nothing was lost; 1 local error; 6 something was lost."
    },
    mixinStandardHelpOptions = true)
final class DrillJudgeCommand implements Callable<Integer> {
  @Mixin private HomeOptions options = new HomeOptions();

  @Parameters(paramLabel = "DIR", description = "The --output directory of 'lab drill chaos'.")
  private Path folder = Path.of("");

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (!Files.isReadable(folder.resolve(Judge.HISTORY))) {
      throw new CommandFailure(
          ExitCode.LOCAL, folder + " has no " + Judge.HISTORY + ": name the --output of a drill");
    }
    Verdict verdict;
    try {
      verdict = Judge.judge(folder);
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(ExitCode.LOCAL, folder + " cannot be judged: " + e.getMessage());
    }
    if (options.json()) {
      Console.json(verdict);
    } else {
      verdict.lines().forEach(Console::print);
    }
    return (verdict.isGood() ? ExitCode.DONE : ExitCode.INTEGRITY).code();
  }
}
