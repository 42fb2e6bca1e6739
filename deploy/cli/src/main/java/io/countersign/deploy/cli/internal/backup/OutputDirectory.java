package io.countersign.deploy.cli.internal.backup;

import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The option that says where backups are written. */
final class OutputDirectory {
  @Option(
      names = {"-o", "--output"},
      paramLabel = "DIR",
      description = "Directory for the backups (default: the current one).")
  private Path directory = Path.of("");

  Path path() {
    return directory;
  }
}
