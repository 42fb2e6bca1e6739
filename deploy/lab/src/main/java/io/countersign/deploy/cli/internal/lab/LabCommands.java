package io.countersign.deploy.cli.internal.lab;

import io.countersign.deploy.cli.internal.spi.CommandProvider;
import io.countersign.deploy.simulate.Simulation;
import java.util.List;

/** Adds {@code bench} and {@code drill} to the command line. */
public final class LabCommands implements CommandProvider {

  @Override
  public List<Class<?>> commands() {
    return List.of(BenchCommand.class, DrillCommands.class);
  }

  @Override
  public void warmUp() {
    // Each role starts with different code, and a simulated ring has all roles.
    var _ = Simulation.run(1, null);
  }
}
