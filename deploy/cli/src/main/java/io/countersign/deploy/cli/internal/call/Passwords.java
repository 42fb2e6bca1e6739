package io.countersign.deploy.cli.internal.call;

import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.tls.Secrets;
import java.io.Console;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Reads a password from {@code --password-file}, or else from the terminal. */
public final class Passwords {
  private Passwords() {}

  @SuppressWarnings("SystemConsoleNull") // A console without a terminal reads null.
  public static char[] read(@Nullable Path file, String question, boolean nonInteractive) {
    if (file != null) {
      return Secrets.chars(file);
    }
    Console terminal = System.console();
    char[] typed =
        nonInteractive || terminal == null ? null : terminal.readPassword("%s: ", question);
    if (typed == null || typed.length == 0) {
      throw new CommandFailure(
          ExitCode.LOCAL, "the password is missing: name its file with --password-file");
    }
    return typed;
  }
}
