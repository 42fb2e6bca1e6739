package io.countersign.deploy.cli;

import io.countersign.deploy.cli.internal.options.PlainArguments;
import io.countersign.deploy.cli.internal.options.PlainCommand;
import io.countersign.deploy.cli.internal.ring.StatusCommand;
import io.countersign.deploy.cli.internal.sign.SignCommand;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.cli.internal.terminal.FailureHandler;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.util.List;
import java.util.Optional;

/** The fast path for the common forms of {@code sign} and {@code status}, without picocli. */
final class PlainLine {
  private PlainLine() {}

  /** Returns the command, or empty if the line needs the full parser. */
  static Optional<PlainCommand> parse(List<String> line) {
    return switch (line.isEmpty() ? "" : line.get(0)) {
      case "sign" -> parse(new SignCommand(), line);
      case "status" -> parse(new StatusCommand(), line);
      default -> Optional.empty();
    };
  }

  private static Optional<PlainCommand> parse(PlainCommand command, List<String> line) {
    PlainArguments arguments = new PlainArguments(line.subList(1, line.size()));
    try {
      command.take(arguments);
    } catch (InvalidPathException e) {
      return Optional.empty();
    }
    return arguments.isConsumed() ? Optional.of(command) : Optional.empty();
  }

  /** Runs the command that was parsed from the line, and returns its exit code. */
  static int run(PlainCommand command, List<String> line) {
    try {
      return Console.checked(command.call());
    } catch (IOException | InterruptedException | RuntimeException e) {
      return Console.checked(FailureHandler.end(e, line));
    }
  }
}
