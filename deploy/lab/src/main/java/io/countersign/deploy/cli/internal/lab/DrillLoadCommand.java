package io.countersign.deploy.cli.internal.lab;

import io.countersign.admin.internal.session.Session;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.DurationConverter;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.drill.LoadDrill;
import io.countersign.deploy.drill.LoadReport;
import io.countersign.deploy.local.RingFolder;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code countersign lab drill load}: queues thousands of requests that wait for approval. */
@Command(
    name = "load",
    description = {
      "Queue many requests on the local ring, then approve them all.",
      "The ring's approver nodes are stopped while the requests are submitted. The drill"
          + " checks that none is lost and measures the coordinator's memory.",
      "Exit codes: 0 nothing was lost and the coordinator stayed below 512 MiB; 1 local"
          + " error; 6 otherwise."
    },
    mixinStandardHelpOptions = true)
final class DrillLoadCommand implements Callable<Integer> {
  private static final int MOST_CLIENTS = 256;
  private static final int MOST_REQUESTS = 10_000;

  @Mixin private RingOptions options = new RingOptions();

  @Option(
      names = "--requests",
      paramLabel = "N",
      defaultValue = "1000",
      description = "Requests that wait at the same time, 1 to 10000 (default: 1000).")
  private int requests;

  @Option(
      names = "--clients",
      paramLabel = "N",
      defaultValue = "20",
      description = "Concurrent clients, 1 to 256 (default: 20).")
  private int clients;

  @Option(
      names = "--wait",
      paramLabel = "DURATION",
      converter = DurationConverter.Seconds.class,
      defaultValue = "3600",
      description =
          "Time limit for signing all requests (default: 3600s; a bare number is seconds).")
  private Duration wait = Duration.ZERO;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (requests < 1 || requests > MOST_REQUESTS || clients < 1 || clients > MOST_CLIENTS) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "--requests must be 1 to " + MOST_REQUESTS + " and --clients 1 to " + MOST_CLIENTS);
    }
    RingFolder ring = SeparateProcesses.require(options.existing());
    try (Session session = Session.open(ring)) {
      String serving = session.api().status().coordinator();
      LoadReport found =
          new LoadDrill(
                  ring, session.requester().config(), session.requester().keys(), Console::say)
              .run(requests, clients, session.key("main"), serving, wait);
      if (options.json()) {
        Console.json(found);
      } else {
        print(found);
      }
      return (found.isGood() ? ExitCode.DONE : ExitCode.INTEGRITY).code();
    }
  }

  private static void print(LoadReport found) {
    Console.print(
        String.format(
            Locale.ROOT,
            "%d requests of %d clients accepted in %.0f s, signed in %.0f s after all could"
                + " approve; status took %.1f s at most",
            found.requests(),
            found.clients(),
            found.submitSeconds(),
            found.signSeconds(),
            found.slowestStatusSeconds()));
    Console.print(
        "accepted and lost: %d %s; with a wrong signature: %d %s"
            .formatted(found.lost().size(), found.lost(), found.wrong().size(), found.wrong()));
    Console.print(row("before", found.before()));
    Console.print(row("while all waited", found.waiting()));
    Console.print(row("after", found.after()));
    Console.print(
        String.format(Locale.ROOT, "most resident memory: %.0f MiB", found.peakMebibytes()));
  }

  private static String row(String when, LoadReport.Memory memory) {
    return String.format(
        Locale.ROOT,
        "coordinator %-17s %4.0f MiB of heap after a collection, %4.0f MiB resident",
        when,
        memory.heapMebibytes(),
        memory.residentMebibytes());
  }
}
