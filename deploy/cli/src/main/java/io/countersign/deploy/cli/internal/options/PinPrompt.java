package io.countersign.deploy.cli.internal.options;

import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import java.io.Console;
import java.util.Arrays;

/**
 * Asks for a PIN at the terminal, without echo. The caller erases the result.
 *
 * @param alternative how to give the PIN where nobody can be asked
 */
public record PinPrompt(boolean nonInteractive, String alternative) {
  /** Java 22 and later may have a console without a terminal; reading then returns null. */
  @SuppressWarnings("SystemConsoleNull")
  public char[] ask(String question) {
    Console terminal = System.console();
    char[] pin =
        nonInteractive || terminal == null ? null : terminal.readPassword("%s: ", question);
    // An empty PIN would use up one of a token's attempts.
    if (pin == null || pin.length == 0) {
      throw new CommandFailure(
          ExitCode.LOCAL, "the PIN is missing: name its file with " + alternative);
    }
    return pin;
  }

  /** Asks for a new PIN twice. */
  public char[] askNew() {
    char[] pin = ask("New PIN");
    char[] again = new char[0];
    try {
      again = ask("New PIN again");
      if (!Arrays.equals(pin, again)) {
        throw new CommandFailure(ExitCode.LOCAL, "the two PINs differ; nothing was changed");
      }
      return pin.clone();
    } finally {
      Arrays.fill(pin, '\0');
      Arrays.fill(again, '\0');
    }
  }
}
