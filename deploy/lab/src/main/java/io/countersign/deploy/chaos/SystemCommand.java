package io.countersign.deploy.chaos;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Runs the system programs that inject and undo faults. */
final class SystemCommand {
  private static final long SECONDS = 30;

  private SystemCommand() {}

  /**
   * Returns a message naming the first missing program and its Debian package. Each entry has the
   * form {@code "PROGRAM PACKAGE"}.
   */
  static Optional<String> missing(List<String> programs) {
    return programs.stream()
        .filter(program -> !isThere(program.replaceAll(" .*", "")))
        .findFirst()
        .map(program -> program.replaceFirst(" (.*)", " is missing (Debian: apt-get install $1)"));
  }

  private static boolean isThere(String program) {
    String path = System.getenv().getOrDefault("PATH", "") + ":/usr/sbin:/sbin";
    return Arrays.stream(path.split(File.pathSeparator, -1))
        .anyMatch(folder -> !folder.isEmpty() && new File(folder, program).canExecute());
  }

  /**
   * Runs a command to completion.
   *
   * @return its output
   * @throws IOException if it fails; the message includes its output
   */
  static String run(String... command) throws IOException, InterruptedException {
    return feed("", command);
  }

  /** Runs a command like {@link #run}, with text on its standard input. */
  static String feed(String input, String... command) throws IOException, InterruptedException {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().merge("PATH", "/usr/sbin:/sbin", (path, more) -> path + ":" + more);
    Process process = builder.start();
    process.getOutputStream().write(input.getBytes(StandardCharsets.UTF_8));
    process.getOutputStream().close();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (!process.waitFor(SECONDS, TimeUnit.SECONDS) || process.exitValue() != 0) {
      process.destroyForcibly();
      throw new IOException(String.join(" ", command) + ": " + output.strip());
    }
    return output.strip();
  }

  /**
   * Starts a command that runs until it is destroyed or its standard input closes, which happens
   * when this process exits.
   */
  static Process start(String... command) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD);
    builder.environment().merge("PATH", "/usr/sbin:/sbin", (path, more) -> path + ":" + more);
    return builder.start();
  }
}
