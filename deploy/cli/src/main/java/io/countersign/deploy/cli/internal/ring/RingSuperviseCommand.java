package io.countersign.deploy.cli.internal.ring;

import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.local.JavaCommand;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.Supervision;
import io.countersign.deploy.local.internal.SharedProcess;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code countersign ring supervise}: restarts a local ring's nodes until this process is stopped.
 */
@Command(
    name = "supervise",
    description = "Run a local ring in the foreground and restart failed nodes.",
    mixinStandardHelpOptions = true)
final class RingSuperviseCommand implements Callable<Integer> {
  /** About the CPU time that a node takes to start. */
  private static final Duration NODE_START = Duration.ofMillis(2500);

  @Mixin private RingOptions options = new RingOptions();

  @Mixin private CompilerOptions compiling = new CompilerOptions();

  @Option(
      names = "--one-process",
      description =
          "Run all nodes in one process, which starts faster and needs less memory. Only for trial rings: that process holds every share.")
  private boolean oneProcess;

  @Override
  public Integer call() throws IOException, InterruptedException {
    RingFolder ring = options.existing();
    Optional<String> refusal = oneProcess ? SharedProcess.refusal(ring) : Optional.empty();
    if (refusal.isPresent()) {
      throw new CommandFailure(ExitCode.LOCAL, refusal.get());
    }
    Duration starting =
        NODE_START
            .multipliedBy(ring.nodeNames().size())
            .dividedBy(Runtime.getRuntime().availableProcessors());
    JavaCommand separate = new JavaCommand(false).with(compiling.compilers()).quietFor(starting);
    Optional<Supervision> supervision =
        Supervision.take(
            ring,
            oneProcess ? new SharedProcess(separate, starting) : separate,
            line -> Console.say(Instant.now() + " " + line));
    if (supervision.isEmpty()) {
      throw new CommandFailure(
          ExitCode.LOCAL, "ring " + options.ring() + " has a supervisor already");
    }
    supervision.get().untilEnded();
    return ExitCode.DONE.code();
  }
}
