package io.countersign.deploy.cli.internal.change;

import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.changes.RingUpgrade;
import io.countersign.deploy.cli.internal.options.RecordVersionOption;
import io.countersign.deploy.cli.internal.options.RingOptions;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code countersign ring upgrade}: moves a ring to the newest version of records. */
@Command(
    name = "upgrade",
    description = {
      "Move an older ring to the newest version of records.",
      "Upgrade the software of all nodes and clients first: releases before 0.6.0 cannot use the"
          + " ring afterwards. Keys and shares stay. See docs/operate/upgrading.md.",
      ChangeOptions.EXITS
    },
    mixinStandardHelpOptions = true)
public final class UpgradeCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();
  @Mixin private ChangeOptions change = new ChangeOptions();
  @Mixin RecordVersionOption version = new RecordVersionOption();

  @Option(
      names = "--confirm",
      paramLabel = "NODE",
      split = ",",
      description =
          "State that a node which reports to no coordinator has been upgraded, or that a node is gone for good.")
  private List<String> confirm = List.of();

  @Option(
      names = "--operator",
      paramLabel = "PERSON",
      description =
          "The person who controls the requester operator, and then does not count for its requests.")
  private Optional<String> operator = Optional.empty();

  @Option(
      names = "--oidc-bind-key",
      description = "Accept from GitHub Actions only tokens that name the job's temporary key.")
  private boolean bindKey;

  @Override
  public Integer call() throws IOException, InterruptedException {
    try (RingUpdater updater = change.open(options)) {
      return options.report(new RingUpgrade(operator, bindKey).apply(updater, confirm));
    }
  }
}
