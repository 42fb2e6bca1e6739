package io.countersign.deploy.cli.internal.ceremony;

import io.countersign.admin.internal.changes.ImportedCertificates;
import io.countersign.admin.internal.setup.ceremony.Ceremonies;
import io.countersign.deploy.ceremony.ExistingKey;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.CardOptions;
import io.countersign.deploy.cli.internal.options.HomeOptions;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.CeremonyResult;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.keyfile.internal.OpenPgpIdentity;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.ceremony.Plan;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code countersign ring ceremony resume}: resumes an interrupted ceremony on this machine. */
@Command(
    name = "resume",
    description = {
      "Resume an interrupted ceremony on this machine.",
      "All participants must be on this machine. Repeating the original command has the same"
          + " effect. Between machines, each participant repeats its own command.",
      "Exit codes: 0 completed; 1 no ceremony is under way; 3 a person stopped it; 5 it was interrupted and must start again; 6 a"
          + " participant violated the protocol."
    },
    mixinStandardHelpOptions = true)
final class CeremonyResumeCommand implements Callable<Integer> {
  @Mixin private HomeOptions place = new HomeOptions();
  @Mixin private RosterOptions roster = new RosterOptions();
  @Mixin private CardOptions card = new CardOptions();

  @Option(
      names = "--ring",
      paramLabel = "NAME",
      defaultValue = "${env:COUNTERSIGN_RING:-" + RingOptions.DEFAULT_RING + "}",
      description = "Name of the ring (default: $COUNTERSIGN_RING, or local).")
  private String ring = RingOptions.DEFAULT_RING;

  @Override
  public Integer call() throws IOException, InterruptedException {
    Path home = place.home();
    Ceremonies ceremonies = new Ceremonies(home, Clock.systemUTC(), Console::say);
    Plan plan = ceremonies.interrupted(ring);
    List<OpenPgpIdentity> imported = ExistingKey.identities(plan.keys(), Console::say);
    ceremonies.run(
        plan, new NamedCard(card, roster.isNonInteractive()), roster::person, /* apart= */ false);
    ImportedCertificates.keep(RingFolder.of(home, ring), imported);
    CeremonyResult.report(home, plan, place.json());
    return ExitCode.DONE.code();
  }
}
