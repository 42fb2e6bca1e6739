package io.countersign.deploy.cli.internal.history;

import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.inbox.ApproverOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.sheets.internal.changes.History;
import io.countersign.sheets.internal.changes.History.Entry;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code countersign ring history}: lists every configuration record with its changes. */
@Command(
    name = "history",
    description = {
      "List the ring's configuration records and what each changed.",
      "Every record is verified on this machine. Run this as a requester, or with a card and a"
          + " connection file. For the details of a record, use ring diff.",
      "Example: countersign ring history",
      "Exit codes: 0 shown; 1 local error; 2 coordinator unreachable; 3 your card is not"
          + " accepted; 6 a record is not valid."
    },
    mixinStandardHelpOptions = true)
public final class HistoryCommand implements Callable<Integer> {
  @Mixin private ApproverOptions options = new ApproverOptions();

  private record Result(String ring, List<Entry> records) {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    ApproverOptions.Records records = options.records();
    History history = new History(records.texts().get(0), records.genesis());
    records.texts().stream().skip(1).forEach(history::add);
    List<Entry> entries = history.entries();
    if (options.json()) {
      Console.json(new Result(history.ring().name(), entries));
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
