package io.countersign.deploy.cli.internal.device;

import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.changes.device.DeviceChanges;
import io.countersign.admin.internal.changes.device.NewDeviceToken;
import io.countersign.admin.internal.changes.policy.Names;
import io.countersign.deploy.cli.internal.change.ChangeOptions;
import io.countersign.deploy.cli.internal.member.JoinOptions;
import io.countersign.deploy.cli.internal.options.DefaultOutput;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.options.TokenOptions;
import io.countersign.deploy.cli.internal.options.WithoutTokenOption;
import io.countersign.deploy.cli.internal.options.Writes;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign device add}: further devices, with shares of existing keys. */
@Writes({DefaultOutput.WELCOME, DefaultOutput.CONNECTION})
@Command(
    name = "add",
    description = {
      "Add signing devices, and give them shares.",
      "In a local ring the command creates and starts them, with a guard, a message server and"
          + " machine approvers if the other devices have those. For a device on another"
          + " machine it writes a welcome file, and then waits for the device. See docs/administer/devices.md.",
      "Example: countersign device add dolomite emerald --threshold 3",
      "Example: countersign device add garnet.join --approvers ada,ben",
      ChangeOptions.EXITS
    },
    mixinStandardHelpOptions = true)
public final class AddDeviceCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();
  @Mixin private ChangeOptions change = new ChangeOptions();
  @Mixin private HolderOptions holders = new HolderOptions();
  @Mixin private JoinOptions join = new JoinOptions();
  @Mixin private TokenOptions token = new TokenOptions();
  @Mixin private WithoutTokenOption plain = new WithoutTokenOption();

  @Parameters(
      paramLabel = "NAME",
      arity = "1..*",
      description =
          "The new devices: names in a local ring, or else the files that 'countersign ring join --device' or '--site' wrote.")
  private List<String> named = List.of();

  @Option(
      names = "--key",
      paramLabel = "KEY",
      split = ",",
      description = "The keys of which they get a share (default: all).")
  private List<String> keyNames = List.of();

  @Option(names = "--no-key", description = "Give them no share, for a later key or resharing.")
  private boolean noKey;

  @Option(
      names = "--threshold",
      paramLabel = "T",
      description =
          "The new threshold of those keys (default: as now, but a majority stays one for the admin key and among sites).")
  private Optional<Integer> threshold = Optional.empty();

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (noKey && (!keyNames.isEmpty() || threshold.isPresent())) {
      throw Names.mistake("--no-key goes with neither --key nor --threshold");
    }
    try (RingUpdater updater = change.open(options)) {
      return options.report(
          new DeviceChanges(updater, options.home(), holders.settings())
              .add(
                  named,
                  keyNames,
                  noKey,
                  threshold,
                  new NewDeviceToken(token.first(), plain.isGivenInPlaceOf(token)),
                  join.words(options),
                  join.output(options)));
    }
  }
}
