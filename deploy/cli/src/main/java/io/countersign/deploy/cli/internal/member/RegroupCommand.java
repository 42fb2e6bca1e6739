package io.countersign.deploy.cli.internal.member;

import io.countersign.admin.internal.hosts.Regrouping;
import io.countersign.admin.internal.hosts.RingHome;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Confirmation;
import io.countersign.deploy.cli.internal.terminal.Console;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign node regroup}: starts a new group of coordinators. */
@Command(
    name = "regroup",
    description = {
      "Start a new group of coordinators.",
      "It is the cure when most have lost their journal, or one was stolen. Run it with the same options on the hosts of most coordinators. Open requests, grants and"
          + " access tokens end. It touches no share, and deletes no journal.",
      "Coordinators on PostgreSQL leave it for a group, which starts with all of its data. Run it"
          + " on the hosts of all of them.",
      "Example: countersign node regroup par-coordinator --from ams-coordinator",
      "Exit codes: 0 done; 1 usage or local error."
    },
    mixinStandardHelpOptions = true)
public final class RegroupCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();
  @Mixin private Confirmation confirmation = new Confirmation();

  @Parameters(paramLabel = "NAME", description = "A coordinator on this machine.")
  private String name = "";

  @Option(
      names = "--from",
      required = true,
      paramLabel = "NAME",
      description =
          "The coordinator that founds the group. All get its journal, so name the newest.")
  private String source = "";

  @Option(
      names = "--fresh",
      description =
          "Start with an empty journal, because a thief may have written to the present one.")
  private boolean fresh;

  @Override
  public Integer call() throws IOException {
    RingHome here =
        new RingHome(
            options.home(), options.ring(), confirmation.listener(options.isNonInteractive()));
    List<String> lines = new Regrouping(here, name).order(source, fresh);
    if (options.json()) {
      Console.json(Map.of("node", name, "from", source, "fresh", fresh, "notes", lines));
    } else {
      lines.forEach(Console::say);
    }
    return ExitCode.DONE.code();
  }
}
