package io.countersign.deploy.cli.internal.lab;

import io.countersign.client.ClientException;
import io.countersign.deploy.bench.NotSignedException;
import io.countersign.deploy.bench.Row;
import io.countersign.deploy.bench.internal.StepFailedException;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.client.ApiException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The results of a bench run. A step that fails does not cost the results of the others. */
final class BenchReport {
  private final List<Row> rows = new ArrayList<>();
  private final List<String> failures = new ArrayList<>();
  private Map<String, List<String>> javaOptions = Map.of();
  private boolean packaged;

  /** Work that adds rows. */
  @FunctionalInterface
  interface Step {
    void run() throws IOException, InterruptedException;
  }

  void attempt(Step step) throws IOException, InterruptedException {
    try {
      step.run();
    } catch (NotSignedException | StepFailedException e) {
      fail(e);
    } catch (ApiException | ClientException e) {
      if (rows.isEmpty()) {
        throw e;
      }
      fail(e);
    }
  }

  private void fail(Exception failure) {
    failures.add(String.valueOf(failure.getMessage()));
    Console.say("not measured: " + failure.getMessage());
  }

  void add(Row row) {
    rows.add(row);
    Console.say("measured: " + BenchRows.line(row).replaceAll(" +", " "));
  }

  void addAll(List<Row> more) {
    more.forEach(this::add);
  }

  /** Notes the options of the ring whose signing was measured. */
  void ring(boolean asPackaged, Map<String, List<String>> optionsByRole) {
    packaged = asPackaged;
    javaOptions = optionsByRole;
  }

  /** Prints the report and returns the exit code. */
  int print(boolean json) {
    if (rows.isEmpty() && !failures.isEmpty()) {
      throw new CommandFailure(ExitCode.REMOTE, String.join("; ", failures));
    }
    if (json) {
      Map<String, Object> result = new LinkedHashMap<>();
      result.put("rows", rows);
      result.put("packaged", packaged);
      result.put("javaOptions", javaOptions);
      result.put("failures", failures);
      Console.json(result);
    } else {
      BenchRows.lines(rows).forEach(Console::print);
      String whose = packaged ? "the package's" : "a local ring's";
      javaOptions.forEach((role, options) ->
          Console.print(
              "Java options (" + whose + "), " + role + ": " + String.join(" ", options)));
      failures.forEach(failure -> Console.print("not measured: " + failure));
    }
    return (failures.isEmpty() ? ExitCode.DONE : ExitCode.REMOTE).code();
  }
}
