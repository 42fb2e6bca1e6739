package io.countersign.deploy.cli.internal.call;

import io.countersign.admin.internal.service.ArchivedLog;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.terminal.Console;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code countersign service archive-log}. */
@Command(
    name = "archive-log",
    description = {
      "Move the older files of a service's audit log elsewhere.",
      "Run it on the service's machine; the service may be running. 'audit verify' accepts both"
          + " the archive and what stays.",
      "Example: countersign service archive-log /mnt/archive/service",
      "Exit codes: 0 done; 1 local error; 6 the log is damaged, and nothing was moved."
    },
    mixinStandardHelpOptions = true)
public final class ArchiveLogCommand implements Callable<Integer> {
  @Mixin private UserCommands.Place place = new UserCommands.Place();

  @Parameters(paramLabel = "FOLDER", description = "The archive of this log, on another disk.")
  private Path archive = Path.of("");

  @Override
  public Integer call() throws IOException {
    ArchivedLog result = ArchivedLog.move(place.config(), archive);
    int moved = result.moved();
    if (place.ring.json()) {
      Console.json(Map.of("moved", moved, "archive", archive.toString()));
    } else if (moved > 0) {
      Console.print("moved %d of the log's files to %s".formatted(moved, archive));
    } else {
      Console.print(
          "nothing to move: the log keeps its first file, those that the service needs to start"
              + (result.unforwarded() ? ", and those that are not forwarded yet" : ""));
    }
    return ExitCode.DONE.code();
  }
}
