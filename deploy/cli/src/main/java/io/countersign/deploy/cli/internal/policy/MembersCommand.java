package io.countersign.deploy.cli.internal.policy;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.changes.policy.Overview;
import io.countersign.admin.internal.changes.policy.OverviewText;
import io.countersign.admin.internal.session.RecordSync;
import io.countersign.admin.internal.session.Session;
import io.countersign.assessment.internal.facts.StolenCard;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.ProposerOptions;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.sheets.internal.SafeText;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code countersign member list}: who may do what. */
@Command(
    name = "list",
    description = {
      "Show approvers, requesters and keys with their rights.",
      "Example: countersign member list --format json",
      "Exit codes: 0 done; 2 coordinator unreachable; 6 integrity failure."
    },
    mixinStandardHelpOptions = true)
public final class MembersCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();
  @Mixin private ProposerOptions who = new ProposerOptions();

  @Override
  public Integer call() throws IOException, InterruptedException {
    try (Session session = who.open(options, Listener.SILENT)) {
      RecordSync.fetch(session);
      print(Overview.of(session.ring()), options);
      if (!options.json()) {
        new StolenCard(session.ring()).precaution().ifPresent(Console::say);
      }
    }
    return ExitCode.DONE.code();
  }

  static void print(Overview overview, RingOptions options) {
    if (options.json()) {
      Console.json(overview);
    } else {
      OverviewText.lines(overview).forEach(line -> Console.print(SafeText.line(line)));
    }
  }
}
