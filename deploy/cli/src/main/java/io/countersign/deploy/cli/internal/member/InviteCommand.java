package io.countersign.deploy.cli.internal.member;

import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.file.OutputFile;
import io.countersign.deploy.cli.internal.options.DurationConverter;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.client.internal.HeldFiles;
import io.countersign.deploy.client.internal.Invitation;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign node invite}: lets one person or role have a key held at a node. */
@Command(
    name = "invite",
    description = {
      "Invite a person to have their key held at a node.",
      "Run it on the node's machine. The invitation works once, and only under that name. See"
          + " docs/cards.md.",
      "Example: countersign node invite vault ada",
      "Exit codes: 0 written; 1 usage or local error; 2 the node does not start."
    },
    mixinStandardHelpOptions = true)
public final class InviteCommand implements Callable<Integer> {
  private static final int MAX_DAYS = 90;

  @Mixin private RingOptions options = new RingOptions();

  @Parameters(index = "0", paramLabel = "NODE", description = "An agents' node on this machine.")
  private String node = "";

  @Parameters(index = "1", paramLabel = "NAME", description = "The approver's name.")
  private String name = "";

  @Option(
      names = "--days",
      paramLabel = "DURATION",
      defaultValue = "7d",
      converter = DurationConverter.Days.class,
      description = "Validity of the invitation (default: 7d; a bare number is days).")
  private Duration validity = Duration.ZERO;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FILE",
      description = "The invitation (default: NAME.invitation).")
  private String output = "";

  @Option(names = "--force", description = "Overwrite the output.")
  private boolean force;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (!Name.isValid(name)) {
      throw new CommandFailure(
          ExitCode.LOCAL, "'" + Name.printable(name) + "' is not 1 to 32 of a-z, 0-9 and '-'");
    }
    if (validity.toMinutes() < 1 || validity.compareTo(Duration.ofDays(MAX_DAYS)) > 0) {
      throw new CommandFailure(
          ExitCode.LOCAL, "--days must be from a minute to " + MAX_DAYS + " days");
    }
    OutputFile file =
        OutputFile.of(
                output.isEmpty() ? OutputFile.derived(name + ".invitation") : output,
                OutputFile.Existing.forced(force),
                List.of())
            .apartFromJson(options.json());
    file.requireReplaceable(content -> false);
    Instant until = Clock.systemUTC().instant().plus(validity).truncatedTo(ChronoUnit.SECONDS);
    Invitation invitation = new HeldKeyNodes(options).invite(node, name, until);
    file.writePrivately(Octets.of(HeldFiles.encode(invitation)));
    if (options.json()) {
      Console.json(
          Map.of("node", node, "name", name, "output", file.toString(), "until", until.toString()));
    }
    Console.say(
        "give %s to %s privately. Until %s they can run: countersign card new %s --held-at %s --invitation %s --card %s.card"
            .formatted(file, name, until, name, node, file, name));
    return ExitCode.DONE.code();
  }
}
