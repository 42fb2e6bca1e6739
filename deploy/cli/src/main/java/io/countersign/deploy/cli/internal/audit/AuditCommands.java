package io.countersign.deploy.cli.internal.audit;

import io.countersign.deploy.cli.internal.inbox.SignaturesCommand;
import picocli.CommandLine.Command;

/** {@code countersign audit}: tools for auditors. */
@Command(
    name = "audit",
    description = "Check logs and minutes, list signatures, extract evidence.",
    mixinStandardHelpOptions = true,
    subcommands = {
      AuditVerifyCommand.class,
      AuditEvidenceCommand.class,
      SignaturesCommand.class,
      AuditMinutesCommand.class
    })
public final class AuditCommands {}
