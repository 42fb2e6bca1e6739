package io.countersign.deploy.cli.internal.service;

import io.countersign.admin.internal.service.OperatorClient;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** A command that calls the operators' API. */
@Command(mixinStandardHelpOptions = true)
abstract class AdminCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();
  @Mixin private ServiceTarget target = new ServiceTarget();

  abstract ExitCode run(OperatorClient service) throws IOException, InterruptedException;

  @Override
  public final Integer call() throws IOException, InterruptedException {
    return run(target.connect(options)).code();
  }

  final RingOptions options() {
    return options;
  }

  /** Prints the result in the chosen format. */
  final ExitCode print(Object json, List<String> text) {
    if (options.json()) {
      Console.json(json);
    } else {
      text.forEach(Console::print);
    }
    return ExitCode.DONE;
  }
}
