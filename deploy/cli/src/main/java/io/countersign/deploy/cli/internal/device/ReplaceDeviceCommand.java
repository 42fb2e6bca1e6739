package io.countersign.deploy.cli.internal.device;

import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.changes.device.DeviceChanges;
import io.countersign.admin.internal.changes.device.NewDeviceToken;
import io.countersign.deploy.cli.internal.change.ChangeOptions;
import io.countersign.deploy.cli.internal.member.JoinOptions;
import io.countersign.deploy.cli.internal.options.DefaultOutput;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.options.TokenOptions;
import io.countersign.deploy.cli.internal.options.WithoutTokenOption;
import io.countersign.deploy.cli.internal.options.Writes;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign device replace}: a new device in the place of an old one. */
@Writes({DefaultOutput.WELCOME, DefaultOutput.CONNECTION})
@Command(
    name = "replace",
    description = {
      "Replace a dead, stolen or old signing device.",
      "The new device gets a share of each of its keys, the admin key included, and the old one is"
          + " revoked. The old device is not needed while enough others work. In a local ring the"
          + " command creates and starts the new one; for another machine it writes a welcome file.",
      "Example: countersign device replace amber --with garnet",
      ChangeOptions.EXITS
    },
    mixinStandardHelpOptions = true)
public final class ReplaceDeviceCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();
  @Mixin private ChangeOptions change = new ChangeOptions();
  @Mixin private HolderOptions holders = new HolderOptions();
  @Mixin private JoinOptions join = new JoinOptions();
  @Mixin private TokenOptions token = new TokenOptions();
  @Mixin private WithoutTokenOption plain = new WithoutTokenOption();

  @Parameters(paramLabel = "OLD", description = "The device to replace.")
  private String old = "";

  @Option(
      names = "--with",
      required = true,
      paramLabel = "NEW",
      description =
          "The new device: a name in a local ring, or else the file that 'countersign ring join --device' or '--site' wrote.")
  private String typed = "";

  @Option(names = "--revoke-now", description = RemoveDeviceCommand.REVOKE_NOW)
  private boolean now;

  @Override
  public Integer call() throws IOException, InterruptedException {
    try (RingUpdater updater = change.open(options)) {
      return options.report(
          new DeviceChanges(updater, options.home(), holders.settings())
              .replace(
                  old,
                  typed,
                  now,
                  new NewDeviceToken(token.first(), plain.isGivenInPlaceOf(token)),
                  join.words(options),
                  join.output(options)));
    }
  }
}
