package io.countersign.deploy.cli.internal.ring;

import io.countersign.deploy.ceremony.ExistingKey;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.protocol.ceremony.PlanKey;
import io.countersign.protocol.engine.internal.SecretProcess;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code countersign ring}: the two steps of {@code up} as separate commands. */
@Command(
    name = "ring",
    description = "Create a ring, read its history, and renew its certificates.",
    mixinStandardHelpOptions = true,
    subcommands = {RingCreateCommand.class, RingSuperviseCommand.class})
public final class RingCommand {
  @Command(
      name = "look",
      hidden = true,
      description = "Inspect a key to be imported, for the parent process.",
      mixinStandardHelpOptions = true)
  int look(
      @Parameters(paramLabel = "FILE", description = "The key.") String key,
      @Parameters(
              paramLabel = "FILE",
              arity = "0..1",
              defaultValue = "",
              description = "Its passphrase.")
          String passphrase)
      throws IOException {
    SecretProcess.protect().forEach(warning -> Console.say("warning: " + warning));
    Console.bytes(ExistingKey.run(new PlanKey.Existing(key, passphrase)));
    return ExitCode.DONE.code();
  }
}
