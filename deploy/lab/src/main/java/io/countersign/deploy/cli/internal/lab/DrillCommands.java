package io.countersign.deploy.cli.internal.lab;

import picocli.CommandLine.Command;

/** {@code countersign drill}: what a ring promises, measured. */
@Command(
    name = "drill",
    description = "Measure and try what a ring promises.",
    mixinStandardHelpOptions = true,
    subcommands = {
      DrillHeartbeatCommand.class,
      DrillCoordinatorsCommand.class,
      DrillLoadCommand.class,
      DrillChaosCommand.class,
      DrillJudgeCommand.class,
      DrillSimulateCommand.class,
      DrillTimingCommand.class,
      DrillDevicesCommand.class
    })
public final class DrillCommands {}
