package io.countersign.deploy.cli.internal.timestamp;

import picocli.CommandLine.Command;

/** {@code countersign timestamp}: the commands of a time-stamping authority. */
@Command(
    name = "timestamp",
    description = {
      "Run a time-stamping authority (RFC 3161).",
      "Each device checks the time in a token against its own clock. See docs/timestamps.md."
    },
    mixinStandardHelpOptions = true,
    subcommands = ServeCommand.class)
public final class TimestampCommands {}
