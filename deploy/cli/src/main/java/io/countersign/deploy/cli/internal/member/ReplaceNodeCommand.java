package io.countersign.deploy.cli.internal.member;

import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.changes.device.RebuildOrder;
import io.countersign.admin.internal.changes.member.NodeReplacement;
import io.countersign.admin.internal.changes.member.RequesterReplacement;
import io.countersign.admin.internal.changes.party.RebuildRequest;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.assessment.internal.Step;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.change.ChangeOptions;
import io.countersign.deploy.cli.internal.inbox.ConnectionCommand;
import io.countersign.deploy.cli.internal.options.DefaultOutput;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.options.WithoutTokenOption;
import io.countersign.deploy.cli.internal.options.Writes;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.cli.internal.terminal.FindingText;
import io.countersign.deploy.config.internal.ConnectionFile;
import io.countersign.protocol.evidence.Ring;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign node replace}: gives a party that holds no shares new keys. */
@Writes({DefaultOutput.WELCOME, DefaultOutput.CONNECTION})
@Command(
    name = "replace",
    description = {
      "Give a node or requester new identity, agreement and TLS keys.",
      "Use it when its keys are lost, stolen or old. The join request comes from 'countersign node"
          + " new' with the same name and role. The former keys stop working at once. For a"
          + " device, use 'countersign device replace'.",
      "With the file of 'countersign ring rebuild', one record replaces all that a host has lost.",
      "With --local and an administrator's card, this machine becomes a requester that was lost.",
      "Example: countersign node replace agents-1.join",
      "Example: countersign node replace operator --local --card ada.card --connection team.connection",
      ChangeOptions.EXITS
    },
    mixinStandardHelpOptions = true)
public final class ReplaceNodeCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();

  @Mixin private ChangeOptions change = new ChangeOptions();

  @Mixin private HandoverOptions handover = new HandoverOptions();

  @Mixin private NodeOptions settings = new NodeOptions();

  @Mixin private WithoutTokenOption plain = new WithoutTokenOption();

  @Parameters(
      paramLabel = "FILE",
      arity = "0..1",
      description = "The join request, or with --local the name (default: the only requester).")
  private String file = "";

  @Option(names = "--force", description = "Change the only coordinator although nodes are down.")
  private boolean force;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (file.isEmpty() && !handover.isLocal()) {
      throw new CommandFailure(ExitCode.LOCAL, "give the join request FILE, or --local");
    }
    if (!handover.isLocal() && RebuildRequest.isIn(Path.of(file))) {
      return rebuild();
    }
    try (RingUpdater updater = change.open(options)) {
      Optional<RequesterReplacement> requester =
          handover.isLocal() ? RequesterReplacement.of(updater.ring(), file) : Optional.empty();
      if (requester.isPresent()) {
        return options.report(requester.get().apply(updater, options.home()));
      }
      return options.report(
          new NodeReplacement(file, settings.settings(), force)
              .apply(updater, options.home(), handover.settings(options)));
    }
  }

  private int rebuild() throws IOException, InterruptedException {
    RebuildOrder order =
        RebuildOrder.confirm(
            Path.of(file),
            handover.settings(options).words(),
            options.home(),
            change.folder(options),
            change.settings(options).proposer(),
            Console::say);
    try (RingUpdater updater = change.open(options)) {
      Ring ring = updater.ring();
      if (ring.interimCoordinator().isPresent()) {
        OutputFile target =
            OutputFile.of(
                OutputFile.derived(ring.name() + ".connection"),
                OutputFile.Existing.KEEP,
                List.of());
        ConnectionCommand.write(
            ConnectionFile.of(ring, updater.session().config().coordinators()), target);
        Console.say(
            "Give the new %s to those who approve, in a way that they trust. Their old one works again after this change"
                .formatted(target));
      }
      int exit = options.report(order.apply(updater, plain.isGiven()));
      List<Step> left = order.afterTheft(updater.ring());
      if (!left.isEmpty()) {
        Console.say("Once 'countersign ring rebuild' has started the new nodes:");
        FindingText.steps(left).forEach(Console::say);
      }
      return exit;
    }
  }
}
