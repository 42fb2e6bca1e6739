package io.countersign.deploy.cli.internal.device;

import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.changes.device.DeviceChanges;
import io.countersign.admin.internal.changes.device.HolderSettings;
import io.countersign.deploy.cli.internal.change.ChangeOptions;
import io.countersign.deploy.cli.internal.options.RingOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign key refresh}: new shares for the same devices, now or on a schedule. */
@Command(
    name = "refresh",
    description = {
      "Replace the shares of a key, now or on a schedule.",
      "The public key, threshold and devices stay. Old shares are destroyed, and copies of them do"
          + " not combine with new ones. This cannot be undone. See docs/administer/devices.md.",
      "Example: countersign key refresh main",
      "Example: countersign key refresh --all --every 90d",
      ChangeOptions.EXITS
    },
    mixinStandardHelpOptions = true)
public final class RefreshCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();
  @Mixin private ChangeOptions change = new ChangeOptions();

  @Parameters(paramLabel = "KEY", arity = "0..*", description = "The keys to refresh.")
  private List<String> named = List.of();

  @Option(names = "--all", description = "All keys, the admin key included.")
  private boolean all;

  @Option(
      names = "--every",
      paramLabel = "DURATION",
      description =
          "Instead of refreshing now, let the ring refresh by itself at this interval, such as 90d;"
              + " or never. If the admin key has unlock = request, the ring reminds you instead.")
  private Optional<String> every = Optional.empty();

  @Override
  public Integer call() throws IOException, InterruptedException {
    Optional<Duration> interval = every.map(DeviceChanges::interval);
    try (RingUpdater updater = change.open(options)) {
      DeviceChanges changes = new DeviceChanges(updater, options.home(), HolderSettings.DEFAULT);
      return options.report(
          interval.isPresent()
              ? changes.schedule(named, all, interval.get())
              : changes.refresh(named, all));
    }
  }
}
