package io.countersign.deploy.cli.internal.sign;

import io.countersign.deploy.cli.internal.options.PlainArguments;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.cli.internal.terminal.FailureHandler;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Fast-path parser for {@code verify FILE SIGNATURE --public-key PEM}, which scripts run once for
 * each file. Loading picocli would take longer than all the rest of that command.
 */
public final class VerifyLine {
  private VerifyLine() {}

  /** Returns true if the arguments have exactly this form. */
  public static boolean is(String... arguments) {
    return arguments.length == 5
        && arguments[0].equals("verify")
        && PlainArguments.isOperand(arguments[1])
        && PlainArguments.isOperand(arguments[2])
        && arguments[3].equals("--public-key")
        && PlainArguments.isOperand(arguments[4]);
  }

  /** Runs the {@link VerifyCommand}, and returns its exit code. */
  public static int run(String... arguments) {
    try {
      return Console.checked(
          VerifyCommand.of(arguments[1], Path.of(arguments[2]), Path.of(arguments[4])).call());
    } catch (IOException | RuntimeException e) {
      return FailureHandler.end(e);
    }
  }
}
