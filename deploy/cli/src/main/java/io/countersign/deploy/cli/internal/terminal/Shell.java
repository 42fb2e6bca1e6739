package io.countersign.deploy.cli.internal.terminal;

import java.util.Arrays;
import java.util.stream.Collectors;

/** Formats commands that a user can paste into a POSIX shell. */
public final class Shell {
  private Shell() {}

  public static String line(String... words) {
    return Arrays.stream(words).map(Shell::quote).collect(Collectors.joining(" "));
  }

  /** Quotes a word if the shell would otherwise interpret it. */
  public static String quote(String word) {
    return word.matches("[A-Za-z0-9_./:=@%+,-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
  }
}
