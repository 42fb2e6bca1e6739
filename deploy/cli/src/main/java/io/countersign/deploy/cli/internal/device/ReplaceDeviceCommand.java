package io.countersign.deploy.cli.internal.device;

import io.countersign.admin.internal.change.RingUpdater;
import io.countersign.admin.internal.policy.Names;
import io.countersign.deploy.cli.internal.change.ChangeOptions;
import io.countersign.deploy.cli.internal.member.JoinOptions;
import io.countersign.deploy.cli.internal.options.RingOptions;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign admin replace-device}: a new device in the place of an old one. */
@Command(
    name = "replace-device",
    description = {
      "Replace a dead, stolen or old signing device.",
      "The new device gets a share of each of its keys, the admin key included, and the old one is"
          + " revoked. The old device is not needed while enough others work. In a local ring the"
          + " command creates and starts the new one; for another machine it writes a welcome file.",
      "Example: countersign admin replace-device amber --with garnet",
      ChangeOptions.EXITS
    },
    mixinStandardHelpOptions = true)
public final class ReplaceDeviceCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();
  @Mixin private ChangeOptions change = new ChangeOptions();
  @Mixin private HolderOptions holders = new HolderOptions();
  @Mixin private JoinOptions join = new JoinOptions();

  @Parameters(paramLabel = "OLD", description = "The device to replace.")
  private String old = "";

  @Option(
      names = "--with",
      required = true,
      paramLabel = "NEW",
      description =
          "The new device: a name in a local ring, or else the file that 'countersign join --device' wrote.")
  private String typed = "";

  @Option(names = "--revoke-now", description = RemoveDeviceCommand.REVOKE_NOW)
  private boolean now;

  @Override
  public Integer call() throws IOException, InterruptedException {
    try (RingUpdater updater = change.open(options)) {
      if (now) {
        updater.revoking();
      }
      Resharing resharing = new Resharing(updater, options, holders);
      List<String> leaving = List.of(resharing.device(old));
      String with = resharing.newcomers(List.of(typed), join).get(0);
      if (old.equals(with)) {
        throw Names.mistake("a device never gets new keys: give its replacement another name");
      }
      resharing.admit(with, old);
      resharing.order().replace(old, with);
      resharing.retire(leaving, now);
      return options.report(
          resharing.run(
              Order.keysOf(updater.ring(), List.of(old, with)),
              List.of(with),
              leaving,
              "the replacement of %s with %s is ordered".formatted(old, with)));
    }
  }
}
