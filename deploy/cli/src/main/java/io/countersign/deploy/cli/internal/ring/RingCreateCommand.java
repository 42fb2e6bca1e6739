package io.countersign.deploy.cli.internal.ring;

import io.countersign.admin.internal.hosts.ring.RingCreation;
import io.countersign.admin.internal.hosts.ring.RingWarnings;
import io.countersign.admin.internal.session.Session;
import io.countersign.deploy.ceremony.internal.ReleaseKeys;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.ProtectionOptions;
import io.countersign.deploy.cli.internal.options.RecordVersionOption;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.cli.internal.terminal.Stages;
import io.countersign.deploy.local.LocalPlan;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.internal.ErasingNotice;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.limits.FormatGroup;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code countersign ring create}: creates a local ring's directory and keys without starting it.
 */
@Command(
    name = "create",
    description = {
      "Create the local ring of 'countersign up' without starting it.",
      "The keys come from a ceremony with all participants on this machine, whose transcript"
          + " is kept under 'ceremonies'. An interrupted run leaves no ring."
    },
    mixinStandardHelpOptions = true)
final class RingCreateCommand implements Callable<Integer> {
  @SuppressWarnings("NullAway.Init") // Picocli injects it.
  @CommandLine.Spec
  private CommandLine.Model.CommandSpec spec;

  @Mixin private RingOptions options = new RingOptions();
  @Mixin private NewRingOptions shape = new NewRingOptions();
  @Mixin private KeySourceOptions keys = new KeySourceOptions();
  @Mixin RecordVersionOption version = new RecordVersionOption();
  @Mixin private PeopleOptions people = new PeopleOptions();
  @Mixin private ProtectionOptions protection = new ProtectionOptions();

  @Option(
      names = "--if-missing",
      description = "Do nothing if the ring exists or another process is creating it.")
  private boolean ifMissing;

  @Override
  public Integer call() throws IOException, InterruptedException {
    RingFolder ring = options.folder();
    RingCreation creation =
        shape.creation(
            options,
            keys,
            people,
            this::keys,
            Optional.empty(),
            spec.commandLine().getParseResult(),
            new Stages(/* verbose= */ true));
    if (ifMissing && !creation.runIfMissing()) {
      return report(ring, "already exists");
    }
    if (!ifMissing) {
      creation.run();
    }
    try (Session session = Session.open(ring)) {
      RingWarnings.unguarded(session.ring()).ifPresent(Console::say);
      RingWarnings.unattended(session.ring()).ifPresent(Console::say);
      ErasingNotice.lines(session.ring(), ring).forEach(Console::say);
      people.introduce(session, options, /* byList= */ false).print();
    }
    return report(ring, "is created");
  }

  private ReleaseKeys keys(Optional<KeyType> type, int bits) {
    return new ReleaseKeys(
        List.of(FormatGroup.RAW.label()),
        LocalPlan.MAIN,
        type,
        bits,
        protection.chosen(),
        Optional.empty());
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
