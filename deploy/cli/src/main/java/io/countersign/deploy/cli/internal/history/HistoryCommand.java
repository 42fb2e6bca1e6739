package io.countersign.deploy.cli.internal.history;

import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.inbox.ApproverOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.review.internal.Change;
import io.countersign.deploy.review.internal.ConfigurationDiff;
import io.countersign.protocol.evidence.Configuration;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code countersign admin history}: lists every configuration record with its changes. */
@Command(
    name = "history",
    description = {
      "List the ring's configuration records and what each changed.",
      "Every record is verified on this machine. Run this as a requester, or with a card and a"
          + " connection file. For the details of a record, use admin diff.",
      "Example: countersign admin history",
      "Exit codes: 0 shown; 1 local error; 2 coordinator unreachable; 3 your card is not"
          + " accepted; 6 a record is not valid."
    },
    mixinStandardHelpOptions = true)
public final class HistoryCommand implements Callable<Integer> {
  @Mixin private ApproverOptions options = new ApproverOptions();

  private record Entry(int sequence, long issued, String hash, List<Change> changes) {}

  private record Result(String ring, List<Entry> records) {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    List<Revision> revisions = Revision.replay(options.records());
    List<Entry> entries = new ArrayList<>();
    Configuration before = revisions.get(0).configuration();
    for (Revision revision : revisions) {
      Configuration after = revision.configuration();
      List<Change> changes = ConfigurationDiff.between(before, after).changes();
      entries.add(new Entry(entries.size(), after.record().issued(), revision.hash(), changes));
      before = after;
    }
    if (options.json()) {
      Console.json(new Result(before.record().ring(), entries));
    } else {
      entries.forEach(HistoryCommand::print);
    }
    return ExitCode.DONE.code();
  }

  private static void print(Entry entry) {
    Console.print(
        "record %s  %s  %s"
            .formatted(entry.sequence(), Instant.ofEpochSecond(entry.issued()), entry.hash()));
    entry.changes().forEach(change -> Console.print("    " + change.text()));
    if (entry.changes().isEmpty()) {
      Console.print(
          entry.sequence() == 0
              ? "    create the ring"
              : "    no change yet: a change that spans several records takes effect with the"
                  + " last");
    }
  }
}
