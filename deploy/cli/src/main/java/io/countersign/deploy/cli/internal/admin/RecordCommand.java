package io.countersign.deploy.cli.internal.admin;

import io.countersign.admin.internal.change.RecordDelivery;
import io.countersign.admin.internal.history.RecordSummary;
import io.countersign.admin.internal.session.Session;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code countersign ring record}: shows the current record. */
@Command(
    name = "record",
    description = {
      "Fetch and show the current configuration record.",
      "Exit codes: 0 done; 2 coordinator unreachable; 6 integrity failure."
    },
    mixinStandardHelpOptions = true)
final class RecordCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();

  @Override
  public Integer call() throws IOException, InterruptedException {
    try (Session session = Session.open(options.existing(), Console::say)) {
      new RecordDelivery(session, options.existing()).fetch();
      RecordSummary summary = RecordSummary.of(session.ring());
      if (options.json()) {
        Console.json(summary);
      } else {
        summary.lines().forEach(Console::print);
      }
    }
    return ExitCode.DONE.code();
  }
}
