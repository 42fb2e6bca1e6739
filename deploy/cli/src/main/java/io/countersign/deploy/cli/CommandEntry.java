package io.countersign.deploy.cli;

import io.countersign.deploy.cli.internal.sign.VerifyLine;
import io.countersign.deploy.cli.internal.spi.CommandProvider;
import io.countersign.deploy.cli.internal.spi.CommandProviders;
import io.countersign.deploy.local.internal.Tools;

/** The command line as the main classes see it. {@link Tools} loads this class by its name. */
final class CommandEntry implements Tools.Commands {
  @Override
  public int run(String... arguments) {
    return VerifyLine.is(arguments) ? VerifyLine.run(arguments) : CountersignCommand.run(arguments);
  }

  @Override
  public void warmUp() {
    SmallCommands.run();
    CommandProviders.load().forEach(CommandProvider::warmUp);
  }
}
