package io.countersign.deploy.cli.internal.ceremony;

import io.countersign.admin.internal.setup.ImportedKeys;
import io.countersign.admin.internal.setup.ceremony.Ceremonies;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.CardOptions;
import io.countersign.deploy.cli.internal.options.HomeOptions;
import io.countersign.deploy.cli.internal.terminal.CeremonyResult;
import io.countersign.deploy.cli.internal.terminal.Console;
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

/** {@code countersign ring ceremony run}: runs a ceremony with all parties on this machine. */
@Command(
    name = "run",
    description = {
      "Run a whole ceremony on this machine.",
      "The relay and the participants run in separate processes. After an interruption, run"
          + " the same command to resume. Then start the ring with 'countersign up --home DIR"
          + " --ring NAME'. If the file names a temporary administrator, give their --card.",
      "Example: countersign ring ceremony run ring.conf --home DIR --card ada.card",
      "Exit codes: 0 the ring was created; 1 usage or local error; 3 a person stopped it; 5 it was interrupted and must start again;"
          + " 6 a participant violated the protocol and is named."
    },
    mixinStandardHelpOptions = true)
final class CeremonyRunCommand implements Callable<Integer> {
  @Mixin private HomeOptions place = new HomeOptions();
  @Mixin private RosterOptions roster = new RosterOptions();
  @Mixin private CardOptions card = new CardOptions();

  @Parameters(paramLabel = "FILE", description = "The ring file; see docs/setup/ceremony.md.")
  private Path file = Path.of("");

  @Option(
      names = "--apart",
      description =
          "Use one process per participant, instead of one for the devices and one for the rest.")
  private boolean apart;

  @Option(
      names = "--made",
      paramLabel = "DIR",
      description =
          "Use manufacturer-certified keys from DIR instead of new ones: DEVICE.pem,"
              + " DEVICE.made.pem, AGENT.p12 and AGENT.pin.")
  private Optional<Path> made = Optional.empty();

  @Override
  public Integer call() throws IOException, InterruptedException {
    Path home = place.home();
    Ceremonies ceremonies = new Ceremonies(home, Clock.systemUTC(), Console::say);
    Plan plan = ceremonies.prepare(file, made);
    ImportedKeys keys = ImportedKeys.read(file, plan, plan.seats(), saidByPrepare -> {});
    ceremonies.run(plan, new NamedCard(card, roster.isNonInteractive()), roster::person, apart);
    keys.keep(home);
    CeremonyResult.report(home, plan, place.json());
    return ExitCode.DONE.code();
  }
}
