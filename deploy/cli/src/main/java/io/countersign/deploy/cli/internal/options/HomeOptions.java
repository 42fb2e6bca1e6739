package io.countersign.deploy.cli.internal.options;

import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The {@code --home} and {@code --format} options, for commands that take no {@code --ring}. */
public final class HomeOptions {
  @Option(
      names = "--home",
      paramLabel = "DIR",
      description =
          "Directory that holds the rings (default: $COUNTERSIGN_HOME, or ~/.countersign).")
  private Path home = Path.of("");

  @Option(
      names = "--format",
      paramLabel = "text|json",
      defaultValue = "text",
      description = "Format of the result on standard output (default: text).")
  private RingOptions.Format format = RingOptions.Format.text;

  public Path home() {
    return RingOptions.home(home);
  }

  /** Returns true if the option or the environment names the directory. */
  public boolean isHomeChosen() {
    return !home.toString().isEmpty()
        || !System.getenv().getOrDefault("COUNTERSIGN_HOME", "").isBlank();
  }

  public boolean json() {
    return format == RingOptions.Format.json;
  }
}
