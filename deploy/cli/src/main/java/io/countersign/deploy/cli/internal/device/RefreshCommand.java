package io.countersign.deploy.cli.internal.device;

import io.countersign.admin.internal.change.ChangeResult;
import io.countersign.admin.internal.change.RingUpdater;
import io.countersign.admin.internal.device.BegunRefreshes;
import io.countersign.admin.internal.policy.Names;
import io.countersign.deploy.cli.internal.change.ChangeOptions;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.Versions;
import io.countersign.protocol.time.internal.Durations;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign admin refresh}: new shares for the same devices, now or on a schedule. */
@Command(
    name = "refresh",
    description = {
      "Replace the shares of a key, now or on a schedule.",
      "The public key, threshold and devices stay. Old shares are destroyed, and copies of them do"
          + " not combine with new ones. See docs/devices.md.",
      "Example: countersign admin refresh main",
      "Example: countersign admin refresh --all --every 90d",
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
              + " or never.")
  private Optional<String> every = Optional.empty();

  @Option(
      names = "--upgrade-records",
      description =
          "Move the ring to records of version 4, in which a refresh also outdates stolen copies"
              + " of a device's directory. See docs/upgrading.md.")
  private boolean upgradeRecords;

  @Override
  public Integer call() throws IOException, InterruptedException {
    Optional<Duration> interval = every.map(RefreshCommand::interval);
    try (RingUpdater updater = change.open(options)) {
      if (upgradeRecords) {
        updater.requireVersion(Versions.PROOFS, "--upgrade-records asks for them");
      }
      Resharing resharing = new Resharing(updater, options, new HolderOptions());
      List<Ring.KeySet> keys = resharing.keys(named, all);
      String names = Names.listed(keys.stream().map(Ring.KeySet::name).toList());
      if (interval.isPresent()) {
        keys.forEach(key -> resharing.order().schedule(key, interval.get()));
        return options.report(
            updater.apply(
                ring -> resharing.order().change(),
                interval.get().isZero()
                    ? "no refresh of " + names + " is scheduled"
                    : "a refresh of %s is scheduled every %s"
                        .formatted(names, Durations.text(interval.get()))));
      }
      BegunRefreshes begun =
          new BegunRefreshes(updater.session().keys().records().path(), Clock.systemUTC());
      for (Ring.KeySet key : keys) {
        if (begun.isDone(key)) {
          Console.say(
              "key %s has been refreshed since this command was begun; run it again for a further refresh"
                  .formatted(key.name()));
        } else {
          resharing.order().refresh(key);
          begun.note(key);
        }
      }
      ChangeResult result =
          resharing.run(keys, List.of(), List.of(), "a refresh of " + names + " is ordered");
      if (!result.outcome().isUnfinished()) {
        begun.forget(keys);
      }
      return options.report(result);
    }
  }

  /** Parses {@code --every}; zero stands for never. */
  static Duration interval(String text) {
    if (text.strip().equalsIgnoreCase("never")) {
      return Duration.ZERO;
    }
    try {
      long seconds = Durations.parse(text, ChronoUnit.DAYS).toSeconds();
      if (seconds < Custody.Storage.MIN_REFRESH_SECONDS
          || seconds > Custody.Storage.MAX_REFRESH_SECONDS) {
        throw Names.mistake("--every must be from 1m to 3650d, or never");
      }
      return Duration.ofSeconds(seconds);
    } catch (IllegalArgumentException e) {
      throw Names.mistake("--every: " + e.getMessage());
    }
  }
}
