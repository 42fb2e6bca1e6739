package io.countersign.deploy.cli.internal.audit;

import io.countersign.deploy.cli.internal.inbox.SignaturesCommand;
import picocli.CommandLine.Command;

/** {@code countersign audit}: tools for auditors. */
@Command(
    name = "audit",
    description = "Check audit logs, list signatures and extract evidence.",
    mixinStandardHelpOptions = true,
    subcommands = {AuditVerifyCommand.class, AuditEvidenceCommand.class, SignaturesCommand.class})
public final class AuditCommands {}
