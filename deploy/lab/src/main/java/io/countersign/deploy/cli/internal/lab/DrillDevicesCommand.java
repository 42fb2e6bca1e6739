package io.countersign.deploy.cli.internal.lab;

import io.countersign.deploy.drill.DeviceHost;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code countersign lab drill devices}: hosts temporary devices for the heartbeat drill. */
@Command(
    name = "devices",
    hidden = true,
    description = {
      "Run a drill's devices until they are erased or standard input ends.",
      "Exit codes: 75 standard input ended; 78 all devices are erased."
    },
    mixinStandardHelpOptions = true)
final class DrillDevicesCommand implements Callable<Integer> {
  @Option(
      names = "--folder",
      required = true,
      paramLabel = "DIR",
      description = "Directory with one subdirectory per device.")
  private Path folder = Path.of("");

  @Option(names = "--idle", description = "Run no workload on the devices.")
  private boolean idle;

  @Option(names = "--bare", description = "Run without guards.")
  private boolean bare;

  @Override
  public Integer call() throws IOException {
    return DeviceHost.run(folder, !bare, !idle, Clock.systemUTC());
  }
}
