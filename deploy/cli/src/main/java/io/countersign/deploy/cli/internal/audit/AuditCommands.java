package io.countersign.deploy.cli.internal.audit;

import picocli.CommandLine.Command;

/** {@code countersign audit}: offline tools for auditors. */
@Command(
    name = "audit",
    description = "Check audit logs and extract evidence offline.",
    mixinStandardHelpOptions = true,
    subcommands = {AuditVerifyCommand.class, AuditEvidenceCommand.class})
public final class AuditCommands {}
