package io.countersign.deploy.cli.internal.lab;

import io.countersign.admin.internal.session.Session;
import io.countersign.deploy.bench.Distribution;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.drill.CoordinatorDrill;
import io.countersign.deploy.drill.CoordinatorLosses;
import io.countersign.deploy.local.RingFolder;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code countersign lab drill coordinators}: kills coordinators and measures the failover. */
@Command(
    name = "coordinators",
    description = {
      "Kill coordinators of the local ring while it signs.",
      "Coordinators are killed one at a time at random moments. The drill then checks"
          + " that no request was lost or got two different answers. The ring needs at least"
          + " three coordinators; see 'countersign up --machines --coordinators 3'.",
      "Exit codes: 0 nothing was lost; 1 local error; 6 something was lost."
    },
    mixinStandardHelpOptions = true)
final class DrillCoordinatorsCommand implements Callable<Integer> {
  private static final int MOST_CLIENTS = 64;
  private static final int LEAST_COORDINATORS = 3;

  @Mixin private RingOptions options = new RingOptions();

  @Option(
      names = "--kills",
      paramLabel = "N",
      defaultValue = "10",
      description = "Number of kills (default: 10).")
  private int kills;

  @Option(
      names = "--clients",
      paramLabel = "N",
      defaultValue = "4",
      description = "Concurrent clients, 1 to 64 (default: 4).")
  private int clients;

  @Option(
      names = "--seed",
      paramLabel = "NUMBER",
      description = "Random seed, to repeat a drill's choices (default: a new one).")
  private Long seed = new SecureRandom().nextLong() >>> 1;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (kills < 1 || clients < 1 || clients > MOST_CLIENTS) {
      throw new CommandFailure(
          ExitCode.LOCAL, "--kills must be at least 1 and --clients 1 to " + MOST_CLIENTS);
    }
    RingFolder ring = options.existing();
    SeparateProcesses.require(ring.coordinators());
    try (Session session = Session.open(ring)) {
      if (session.config().coordinators().size() < LEAST_COORDINATORS) {
        throw new CommandFailure(
            ExitCode.LOCAL,
            "ring "
                + options.ring()
                + " has one coordinator, so it cannot fail over: create a ring with countersign up --machines"
                + " --coordinators 3");
      }
      Console.say("seed " + seed);
      CoordinatorLosses found =
          new CoordinatorDrill(
                  ring, session.requester().config(), session.requester().keys(), Console::say)
              .run(kills, clients, session.key("main"), seed);
      if (options.json()) {
        Console.json(found);
      } else {
        print(found);
      }
      return (found.isGood() ? ExitCode.DONE : ExitCode.INTEGRITY).code();
    }
  }

  private static void print(CoordinatorLosses found) {
    Console.print(
        "%d coordinators killed, %d of them while they served; %d documents signed"
            .formatted(found.kills(), found.ofServing(), found.signed()));
    Console.print(
        "accepted and lost: %d %s; answered twice differently: %d %s"
            .formatted(
                found.unsigned().size(),
                found.unsigned(),
                found.differing().size(),
                found.differing()));
    Console.print(row("from killing the leader to the next signature", found.gap()));
    Console.print(row("from a client's first try to the signature", found.latency()));
  }

  private static String row(String what, Distribution times) {
    return String.format(
        Locale.ROOT,
        "%-55s median %5d ms, p99 %5d ms, most %5d ms",
        what,
        times.medianMillis(),
        times.p99Millis(),
        times.maxMillis());
  }
}
