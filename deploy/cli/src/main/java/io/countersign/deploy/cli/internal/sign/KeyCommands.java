package io.countersign.deploy.cli.internal.sign;

import picocli.CommandLine.Command;

/** {@code countersign key}: exports the ring's public keys. */
@Command(
    name = "key",
    description = "Export the ring's public keys.",
    subcommands = PublicKeyCommand.class,
    mixinStandardHelpOptions = true)
public final class KeyCommands {}
