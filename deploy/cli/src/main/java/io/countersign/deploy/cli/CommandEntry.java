package io.countersign.deploy.cli;

import io.countersign.deploy.cli.internal.options.PlainCommand;
import io.countersign.deploy.cli.internal.sign.VerifyLine;
import io.countersign.deploy.cli.internal.spi.CommandProvider;
import io.countersign.deploy.cli.internal.spi.CommandProviders;
import io.countersign.deploy.node.internal.Tools;
import java.util.List;
import java.util.Optional;

/** The command line as the main classes see it. {@link Tools} loads this class by its name. */
final class CommandEntry implements Tools.Commands {
  @Override
  public int run(String... arguments) {
    if (RootLine.isPossible()) {
      return CountersignCommand.run(arguments);
    }
    List<String> line = List.of(arguments);
    Optional<PlainCommand> plain = PlainLine.parse(line);
    if (plain.isPresent()) {
      return PlainLine.run(plain.get(), line);
    }
    return VerifyLine.is(arguments) ? VerifyLine.run(arguments) : CountersignCommand.run(arguments);
  }

  @Override
  public void warmUp() {
    SmallCommands.run();
    CommandProviders.load().forEach(CommandProvider::warmUp);
  }
}
