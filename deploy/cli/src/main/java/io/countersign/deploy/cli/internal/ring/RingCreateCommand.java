package io.countersign.deploy.cli.internal.ring;

import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.session.Session;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.internal.ErasingNotice;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code countersign ring create}: the folder of a local ring, with its keys dealt. */
@Command(
    name = "create",
    description = {
      "Make a local ring by a ceremony in which all parties are on this machine; its transcript is",
      "kept in ceremonies. Interrupted, it leaves nothing."
    },
    mixinStandardHelpOptions = true)
final class RingCreateCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();
  @Mixin private NewRingOptions shape = new NewRingOptions();
  @Mixin private ImportOptions existing = new ImportOptions();

  @Option(
      names = "--if-missing",
      description =
          "Do nothing if the ring exists already, also when another process makes it now.")
  private boolean ifMissing;

  @Override
  public Integer call() throws IOException, InterruptedException {
    RingFolder ring = options.folder();
    RingCreation creation = new RingCreation(options, shape, existing);
    if (ifMissing && !creation.runIfMissing()) {
      return report(ring, "is there already");
    }
    if (!ifMissing) {
      creation.run();
    }
    try (Session session = Session.open(ring)) {
      NewRingOptions.unguarded(session.ring()).ifPresent(Console::say);
      ErasingNotice.lines(session.ring(), ring).forEach(Console::say);
    }
    return report(ring, "is made");
  }

  private int report(RingFolder ring, String how) {
    if (options.json()) {
      Console.json(Map.of("ring", options.ring(), "folder", ring.path().toString()));
    } else {
      Console.say("ring " + options.ring() + " " + how + " in " + ring.path());
    }
    return ExitCode.DONE.code();
  }
}
