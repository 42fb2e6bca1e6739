package io.countersign.deploy.cli.internal.help;

import io.countersign.deploy.cli.internal.terminal.Console;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;

/** {@code countersign completion}: prints picocli's completion script. */
@Command(
    name = "completion",
    hidden = true,
    description = {
      "Print a tab completion script for bash or zsh.",
      "To enable completion, add the example to ~/.bashrc, or to ~/.zshrc with 'zsh'.",
      "Example: source <(countersign completion bash)"
    },
    mixinStandardHelpOptions = true)
public final class CompletionCommand implements Runnable {
  /** The supported shells. One script serves both, because it loads bashcompinit under zsh. */
  enum ShellName {
    bash,
    zsh
  }

  @SuppressWarnings("NullAway.Init") // Picocli injects it.
  @CommandLine.Spec
  private CommandSpec spec;

  @SuppressWarnings("UnusedVariable") // Declared so that picocli rejects other shells.
  @Parameters(paramLabel = "bash|zsh", description = "The shell.")
  private ShellName shell = ShellName.bash;

  @Override
  public void run() {
    Console.print(AutoComplete.bash(spec.root().name(), spec.root().commandLine()));
  }
}
