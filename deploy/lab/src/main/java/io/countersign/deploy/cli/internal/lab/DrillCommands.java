package io.countersign.deploy.cli.internal.lab;

import picocli.CommandLine.Command;

/** {@code countersign lab drill}: tests of a ring's guarantees under faults and load. */
@Command(
    name = "drill",
    description = "Test a ring's guarantees under faults and load.",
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
