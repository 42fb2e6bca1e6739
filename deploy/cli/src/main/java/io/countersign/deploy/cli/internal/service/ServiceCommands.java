package io.countersign.deploy.cli.internal.service;

import io.countersign.deploy.cli.internal.call.ArchiveLogCommand;
import io.countersign.deploy.cli.internal.call.UserCommands;
import picocli.CommandLine.Command;

/** {@code countersign service}: operates a crypto service. */
@Command(
    name = "service",
    description = {
      "Use and operate the ring's crypto service.",
      "The operators' commands call the service with the certificate of the ring's requester."
    },
    mixinStandardHelpOptions = true,
    subcommands = {
      StateCommands.Show.class,
      StateCommands.Unseal.class,
      StateCommands.Seal.class,
      StateCommands.Start.class,
      StateCommands.Stop.class,
      StateCommands.Quiesce.class,
      InviteCommand.class,
      ArchiveLogCommand.class,
      UserCommands.class
    })
public final class ServiceCommands {}
