package io.countersign.deploy.cli.internal.admin;

import io.countersign.deploy.cli.internal.change.ChangeOptions;
import io.countersign.deploy.cli.internal.options.RingOptions;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code countersign device guard}: changes heartbeat and satellite rules. */
@Command(
    name = "guard",
    description = {
      "Change the heartbeat and satellite rules of devices.",
      "The command shows the change and, at a terminal, asks for confirmation. Devices"
          + " apply it without a restart. Time already spent without heartbeats still counts.",
      ChangeOptions.EXITS
    },
    mixinStandardHelpOptions = true)
final class GuardCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();
  @Mixin private ChangeOptions admin = new ChangeOptions();
  @Mixin private GuardOptions guard = new GuardOptions();

  @Parameters(
      paramLabel = "DEVICE",
      arity = "0..*",
      description = "The devices to change (default: all).")
  private @Nullable List<String> devices;

  @Override
  public Integer call() throws IOException, InterruptedException {
    List<String> whose = devices == null ? List.of() : devices;
    return admin.run(options, updater -> guard.change().apply(updater, whose));
  }
}
