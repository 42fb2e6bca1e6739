package io.countersign.deploy.chaos;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Programs of the system that harm and heal. */
final class Tool {
  private static final long SECONDS = 30;

  private Tool() {}

  /** The first of these programs that is missing here, and the Debian package that has it. */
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
   * Runs one to its end.
   *
   * @return what it printed
   * @throws IOException if it failed, with what it said
   */
  static String run(String... command) throws IOException, InterruptedException {
    return feed("", command);
  }

  /** The same with text on its standard input. */
  static String feed(String input, String... command) throws IOException, InterruptedException {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().merge("PATH", "/usr/sbin:/sbin", (path, more) -> path + ":" + more);
    Process process = builder.start();
    process.getOutputStream().write(input.getBytes(StandardCharsets.UTF_8));
    process.getOutputStream().close();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (!process.waitFor(SECONDS, TimeUnit.SECONDS) || process.exitValue() != 0) {
      process.destroyForcibly();
      throw new IOException(String.join(" ", command) + ": " + said.strip());
    }
    return said.strip();
  }

  /**
   * Starts one that runs until it is destroyed, or its standard input ends, which it does with this
   * process.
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
