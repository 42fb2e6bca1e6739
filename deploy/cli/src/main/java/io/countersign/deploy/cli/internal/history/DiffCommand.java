package io.countersign.deploy.cli.internal.history;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.countersign.admin.internal.changes.history.RecordComparison;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.inbox.ApproverOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.sheets.internal.Change;
import io.countersign.sheets.internal.changes.ConfigurationDiff;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code countersign ring diff}: shows what changed between two configuration records. */
@Command(
    name = "diff",
    description = {
      "Show what changed between two configuration records.",
      "Without arguments, show the newest record's changes. Run this as a requester, or with a"
          + " card and a connection file.",
      "Example: countersign ring diff 0 3",
      "Exit codes: 0 shown; 1 local error or no such record; 2 coordinator unreachable; 3 your"
          + " card is not accepted; 6 a record is not valid."
    },
    mixinStandardHelpOptions = true)
public final class DiffCommand implements Callable<Integer> {
  @Mixin private ApproverOptions options = new ApproverOptions();

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "FROM",
      description = "Number of the earlier record (default: the one before the newest).")
  private @Nullable Integer from;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "TO",
      description = "Number of the later record (default: the newest).")
  private @Nullable Integer to;

  private record Result(
      int from,
      int to,
      List<Change> changes,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> policies) {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    return options.records((records, texts) ->
        show(RecordComparison.of(records.genesis(), records.texts(), texts, from, to)));
  }

  private int show(RecordComparison compared) {
    ConfigurationDiff diff = compared.diff();
    List<String> policies = compared.policies();
    if (options.json()) {
      Console.json(new Result(compared.from(), compared.to(), diff.changes(), policies));
    } else {
      Console.say(
          (diff.changes().isEmpty() ? "nothing changed" : "changes")
              + " from record %s to record %s".formatted(compared.from(), compared.to()));
      diff.lines().forEach(Console::print);
      policies.forEach(Console::print);
    }
    return ExitCode.DONE.code();
  }
}
