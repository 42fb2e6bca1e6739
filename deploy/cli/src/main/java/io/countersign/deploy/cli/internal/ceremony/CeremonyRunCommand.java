package io.countersign.deploy.cli.internal.ceremony;

import io.countersign.deploy.ceremony.BroughtKeys;
import io.countersign.deploy.ceremony.CeremonyFolder;
import io.countersign.deploy.ceremony.ExistingKey;
import io.countersign.deploy.ceremony.LocalCeremony;
import io.countersign.deploy.ceremony.PlanFile;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.HomeOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.ceremony.Plan;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign ceremony run}: all parties on this machine. */
@Command(
    name = "run",
    description = {
      "Make a ring on this machine: the table, and each party's seat in processes of their own.",
      "Interrupted at any moment, the same command goes on. Example:",
      "countersign ceremony run ring.conf --home DIR --accept-roster && countersign up --home DIR"
          + " --ring NAME",
      "Exit codes: 0 the ring is there, 1 usage or local error, 3 a person stopped it, 6 a party"
          + " did",
      "wrong and is named."
    },
    mixinStandardHelpOptions = true)
final class CeremonyRunCommand implements Callable<Integer> {
  @Mixin private HomeOptions place = new HomeOptions();
  @Mixin private RosterOptions roster = new RosterOptions();

  @Parameters(
      paramLabel = "FILE",
      description = "What the ring shall be; see deploy/docs/ceremony.md.")
  private Path file = Path.of("");

  @Option(
      names = "--apart",
      description = "A process for each seat, instead of one for the devices and one for the rest.")
  private boolean apart;

  @Option(
      names = "--made",
      paramLabel = "DIR",
      description = {
        "Keys that manufacturers made and certified, instead of new ones: DEVICE.pem and"
            + " DEVICE.made.pem,",
        "AGENT.p12 and AGENT.pin."
      })
  private Optional<Path> made = Optional.empty();

  @Override
  public Integer call() throws IOException, InterruptedException {
    Clock clock = Clock.systemUTC();
    Path home = place.home();
    Plan plan = PlanFile.read(file, home, clock);
    ExistingKey.require(plan);
    if (made.isPresent() && !RingFolder.of(home, plan.ring()).exists()) {
      CeremonyFolder folder = CeremonyFolder.of(home, plan.ring());
      folder.begin(plan);
      new BroughtKeys(made.get()).give(folder, plan, plan.seats());
    }
    try (LocalCeremony ceremony =
        new LocalCeremony(home, plan, roster.person(), Console::say, clock)) {
      CeremonyResult.require(ceremony.run(apart));
    }
    CeremonyResult.report(home, plan, place.json());
    return ExitCode.DONE.code();
  }
}
