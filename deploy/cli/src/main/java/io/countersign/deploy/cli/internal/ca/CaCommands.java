package io.countersign.deploy.cli.internal.ca;

import picocli.CommandLine.Command;

/** {@code countersign ca}. */
@Command(
    name = "ca",
    description = {
      "Issue and revoke certificates, and renew CRLs.",
      "The ring keeps the CA's chain, its certificates and its newest CRL. A command that signs"
          + " exits with 4 while people decide; the same command then finishes from OUTPUT.pending."
    },
    subcommands = {
      CaInitCommand.class,
      CaCsrCommand.class,
      CaImportCommand.class,
      CaChainCommand.class,
      CaIssueCommand.class,
      CaRevokeCommand.class,
      CaCrlCommand.class,
      CaListCommand.class,
      CaOcspCommand.class
    },
    mixinStandardHelpOptions = true)
public final class CaCommands {}
