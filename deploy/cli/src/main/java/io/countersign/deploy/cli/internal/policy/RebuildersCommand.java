package io.countersign.deploy.cli.internal.policy;

import io.countersign.admin.internal.approving.builds.RebuilderChange;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.changes.policy.CardEnrolment;
import io.countersign.deploy.cli.internal.change.ChangeOptions;
import io.countersign.deploy.cli.internal.options.RingOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign key rebuilders}: has a key sign only files that the sites have built too. */
@Command(
    name = "rebuilders",
    description = {
      "Have a key sign only what the sites have built.",
      "The key's machines then approve only a file that their own site's builder has left, and people no longer approve for it. See docs/sign/rebuilders.md.",
      "Example: countersign key rebuilders release fra.rebuilder ams.rebuilder par.rebuilder",
      ChangeOptions.EXITS
    },
    mixinStandardHelpOptions = true)
public final class RebuildersCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();
  @Mixin private ChangeOptions change = new ChangeOptions();

  @Parameters(index = "0", paramLabel = "KEY", description = "A key that signs files.")
  private String key = "";

  @Parameters(
      index = "1..*",
      paramLabel = "FILE",
      description = "The machines to add: each site's file from 'node configure --builds'.")
  private List<Path> files = new ArrayList<>();

  @Option(
      names = "--keep-people",
      description = "Let people go on approving for the key. Their approvals need no build.")
  private boolean keepPeople;

  @Override
  public Integer call() throws IOException, InterruptedException {
    try (RingUpdater updater = change.open(options)) {
      List<RebuilderChange.Offered> offers = new ArrayList<>();
      for (Path file : files) {
        offers.add(RebuilderChange.Offered.read(file, updater.ring()));
      }
      Instant until = CardEnrolment.until(Clock.systemUTC().instant(), CardEnrolment.VALIDITY);
      return options.report(new RebuilderChange(key, offers, keepPeople, until).apply(updater));
    }
  }
}
