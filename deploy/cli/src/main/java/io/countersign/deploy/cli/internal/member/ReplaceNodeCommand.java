package io.countersign.deploy.cli.internal.member;

import io.countersign.admin.internal.change.RingUpdater;
import io.countersign.admin.internal.member.NodeReplacement;
import io.countersign.deploy.cli.internal.change.ChangeOptions;
import io.countersign.deploy.cli.internal.options.RingOptions;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign node replace}: gives a party that holds no shares new keys. */
@Command(
    name = "replace",
    description = {
      "Give a node or requester new identity, agreement and TLS keys.",
      "Use it when its keys are lost, stolen or old. The join request comes from 'countersign node"
          + " new' with the same name and role. The former keys stop working at once. For a"
          + " device, use 'countersign device replace'.",
      "Example: countersign node replace agents-1.join",
      ChangeOptions.EXITS
    },
    mixinStandardHelpOptions = true)
public final class ReplaceNodeCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();

  @Mixin private ChangeOptions change = new ChangeOptions();

  @Mixin private HandoverOptions handover = new HandoverOptions();

  @Mixin private NodeOptions settings = new NodeOptions();

  @Parameters(paramLabel = "FILE", description = "The join request, or with --local the name.")
  private String file = "";

  @Option(names = "--force", description = "Change the only coordinator although nodes are down.")
  private boolean force;

  @Override
  public Integer call() throws IOException, InterruptedException {
    try (RingUpdater updater = change.open(options)) {
      return options.report(
          new NodeReplacement(file, settings.settings(), force)
              .apply(updater, options.home(), handover.settings(options)));
    }
  }
}
