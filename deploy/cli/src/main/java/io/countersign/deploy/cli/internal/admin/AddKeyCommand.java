package io.countersign.deploy.cli.internal.admin;

import io.countersign.deploy.ceremony.FurtherKeys;
import io.countersign.deploy.ceremony.PlanFile;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.ceremony.CeremonyResult;
import io.countersign.deploy.cli.internal.ceremony.PlanOutput;
import io.countersign.deploy.cli.internal.change.ChangeOptions;
import io.countersign.deploy.cli.internal.change.RingUpdater;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.options.UnlockOption;
import io.countersign.deploy.cli.internal.session.Session;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.cli.internal.terminal.Shell;
import io.countersign.protocol.ceremony.Outcome;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.PlanKey;
import io.countersign.protocol.ceremony.internal.PublicDataSize;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.wire.Wire;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign admin add-key}: adds keys to a running ring. */
@Command(
    name = "add-key",
    description = {
      "Add keys to a running ring, or replace its admin key.",
      "The devices receive their shares in a ceremony while they run. The admin key (swa)"
          + " then signs a configuration record that lists the new keys. See"
          + " docs/administration.md.",
      "Example: countersign admin add-key keys.conf",
      ChangeOptions.EXITS
    },
    mixinStandardHelpOptions = true)
final class AddKeyCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();
  @Mixin private ChangeOptions admin = new ChangeOptions();

  @Parameters(
      paramLabel = "FILE",
      description =
          "A description of the keys, if the devices are on this machine, or the transcript"
              + " of a finished ceremony between machines.")
  private Path file = Path.of("");

  @Option(
      names = "--output",
      paramLabel = "PLAN",
      description =
          "Write the plan for a ceremony between machines, and print the steps for its"
              + " participants.")
  private Optional<Path> output = Optional.empty();

  @Mixin private UnlockOption unlock = new UnlockOption();

  @Override
  public Integer call() throws IOException, InterruptedException {
    Clock clock = Clock.systemUTC();
    try (RingUpdater updater = RingUpdater.open(options, admin)) {
      Session session = updater.session();
      FurtherKeys further = new FurtherKeys(options.home(), session.ring(), Console::say, clock);
      if (output.isPresent()) {
        Plan plan = checked(further.plan(file), session.ring(), updater);
        PlanOutput.write(plan, output.get(), file);
        unlock
            .mode()
            .ifPresent(
                mode ->
                    Console.say(
                        "the plan has no unlock mode: give --unlock "
                            + mode
                            + " again with the transcript"));
        return ExitCode.DONE.code();
      }
      if (PlanFile.isOfOneCeremony(file)) {
        return add(FurtherKeys.ofTranscript(file), updater);
      }
      DealtKeys before = DealtKeys.of(file, session.keys().records());
      WaitingNote waiting = before.transcript();
      Optional<List<String>> added = before.namesIn(session.ring());
      if (added.isPresent()) {
        return waiting.endWith(updater.apply(RingChange::of, done(added.get())));
      }
      Optional<Path> earlier = waiting.read().map(Path::of).filter(Files::exists);
      Path transcript =
          earlier.isPresent()
              ? earlier.get()
              : dealt(further, checked(further.plan(file), session.ring(), updater));
      Outcome made = FurtherKeys.ofTranscript(transcript);
      before.remember(made.further());
      waiting.write(transcript.toAbsolutePath().toString());
      return waiting.endWith(add(made, updater));
    }
  }

  private int add(Outcome made, RingUpdater updater) throws IOException, InterruptedException {
    Session session = updater.session();
    return updater.apply(
        ring -> change(ring, made.further(), session.keys().identity()),
        done(made.further().stream().map(key -> key.record().name()).toList()));
  }

  private static String done(List<String> keys) {
    return "added keys: " + String.join(", ", keys);
  }

  /**
   * Rejects a plan whose keys would not fit in the configuration record, before any share is dealt.
   */
  private static Plan checked(Plan plan, Ring ring, RingUpdater updater)
      throws IOException, InterruptedException {
    List<PlanKey> added =
        plan.keys().stream().filter(key -> !key.name().equals(RingRecord.SWA)).toList();
    for (Plan.Seat device : plan.seats()) {
      long held =
          ring.keysOf(device.name()).size()
              + added.stream().filter(key -> key.devices().contains(device.name())).count();
      if (held > Ring.MAX_KEYS_PER_DEVICE) {
        throw new CommandFailure(
            ExitCode.LOCAL,
            "%s would hold shares of %s keys, at most %s: delete keys first, or use other devices"
                .formatted(device.name(), held, Ring.MAX_KEYS_PER_DEVICE));
      }
    }
    for (PlanKey key : plan.keys()) {
      updater.requireVersion(
          key.purposes().recordVersion(), "of the purposes of key " + key.name());
    }
    long json =
        Json.write(ring.record()).length + added.stream().mapToLong(PublicDataSize::of).sum();
    if (json / 3 * 4 > Wire.MAX_CONTENT) { // A record is signed in base64.
      updater.requireVersion(2, RingUpdater.TOO_LARGE);
    }
    return plan;
  }

  private Path dealt(FurtherKeys further, Plan plan) throws IOException, InterruptedException {
    CeremonyResult.require(further.deal(plan));
    Path transcript = further.transcript(plan);
    Console.say(
        "the devices have their shares. If this command stops before the keys are added, resume"
            + " with "
            + Shell.line("countersign", "admin", "add-key", transcript.toString())
            + unlock.mode().map(mode -> " --unlock " + mode).orElse(""));
    return transcript;
  }

  private RingChange change(Ring ring, List<Outcome.FurtherKey> keys, IdentitySigner asking) {
    RingChange change = RingChange.of(ring);
    for (Outcome.FurtherKey key : keys) {
      if (!DealtKeys.isIn(ring, key.record())) {
        change.addKey(key.record(), key.families(), key.holders(), key.agents(), asking);
        RingChange unused = unlock.addTo(change, key.record().name());
      }
    }
    return change;
  }
}
