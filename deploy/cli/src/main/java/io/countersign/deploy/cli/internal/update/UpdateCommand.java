package io.countersign.deploy.cli.internal.update;

import io.countersign.admin.internal.hosts.update.BuildSource;
import io.countersign.admin.internal.hosts.update.MachineUpdate;
import io.countersign.admin.internal.hosts.update.UpdateLimits;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.DurationConverter;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Confirmation;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.protocol.evidence.Software;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code countersign node update}: moves this machine's nodes to the record's build. */
@Command(
    name = "update",
    description = {
      "Move this machine's nodes to the build that the record names.",
      "Checks the tarball against the record, and restarts one node at a time when the ring can"
          + " spare it. A node that does not come up returns to its former build. After an"
          + " interruption, run the command again.",
      "Exit codes: 0 updated; 1 local error; 2 download failed, or a node did not come up; 5 the"
          + " ring cannot spare a node, or one would not start on the new build; 6 not the tarball that the record names."
    },
    mixinStandardHelpOptions = true)
public final class UpdateCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();
  @Mixin private Confirmation confirmation = new Confirmation();

  @Option(
      names = "--from",
      paramLabel = "FILE|URL",
      description = "The build's tarball. Not needed once it is unpacked on this machine.")
  private Optional<String> from = Optional.empty();

  @ArgGroup(exclusive = false)
  private @Nullable LinkOptions link;

  @Option(
      names = "--wait",
      paramLabel = "DURATION",
      defaultValue = "10m",
      converter = DurationConverter.Seconds.class,
      description = "Longest wait until the ring can spare a node (default: 10m).")
  private Duration wait = Duration.ZERO;

  @Option(
      names = "--start-within",
      paramLabel = "DURATION",
      defaultValue = "2m",
      converter = DurationConverter.Seconds.class,
      description = "Time that a node has to come up on the new build (default: 2m).")
  private Duration startWithin = Duration.ZERO;

  @Option(
      names = "--force",
      description =
          "Restart nodes even if a key cannot sign meanwhile, or a node runs a release before 0.8.0.")
  private boolean force;

  @Override
  public Integer call() throws IOException, InterruptedException {
    MachineUpdate.Result result =
        new MachineUpdate(
                () -> from.map(this::source),
                new UpdateLimits(wait, startWithin, force),
                confirmation.advisory(options.isNonInteractive()))
            .run(options.existing(), options.ring());
    Software.Build build = result.build();
    if (options.json()) {
      Console.json(
          Map.of("software", build.hash(), "version", build.version(), "nodes", result.nodes()));
    } else {
      Console.print(
          "the %d nodes on this machine have version %s, build %s"
              .formatted(result.nodes().size(), build.version(), build.hash()));
    }
    return ExitCode.DONE.code();
  }

  private BuildSource source(String place) {
    return link == null ? BuildSource.of(place) : link.source(place);
  }
}
