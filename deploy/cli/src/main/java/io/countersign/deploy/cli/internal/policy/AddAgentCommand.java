package io.countersign.deploy.cli.internal.policy;

import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.changes.policy.ApproverChanges;
import io.countersign.admin.internal.changes.policy.CardEnrolment;
import io.countersign.admin.internal.changes.policy.Names;
import io.countersign.deploy.cli.internal.change.ChangeOptions;
import io.countersign.deploy.cli.internal.options.DefaultOutput;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.options.Writes;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.config.RulesFile;
import io.countersign.deploy.config.internal.EnrolmentFile;
import io.countersign.protocol.evidence.Ring;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign member add}: enrols approvers. */
@Writes(DefaultOutput.CERTIFICATE)
@Command(
    name = "add",
    description = {
      "Add approvers: people, or machines with rules.",
      "Each FILE comes from 'countersign card new'. All changes go into one record. A person who is"
          + " enrolled already gets the further devices and keys. See docs/administer/people.md.",
      "Example: countersign member add ada.enrol bo.enrol --device all",
      ChangeOptions.EXITS
    },
    mixinStandardHelpOptions = true)
public final class AddAgentCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();
  @Mixin private ChangeOptions change = new ChangeOptions();
  @Mixin private EnrolmentOptions enrolment = new EnrolmentOptions();

  @Parameters(paramLabel = "FILE", arity = "1..*", description = "The enrolment files.")
  private List<Path> paths = List.of();

  @Option(
      names = "--device",
      paramLabel = "DEVICE",
      split = ",",
      description = "The devices to serve, or all (default: the device of --class).")
  private List<String> devices = new ArrayList<>();

  @Option(
      names = "--key",
      paramLabel = "KEY",
      split = ",",
      description =
          "The keys to approve for (default: those of the class or the rules, otherwise all).")
  private List<String> keys = new ArrayList<>();

  @Option(
      names = "--no-key",
      description = "Give these people no right yet, for a key that is still to be added.")
  private boolean noKey;

  @Option(
      names = "--title",
      paramLabel = "TEXT",
      description = "A person's title, which other approvers see.")
  private Optional<String> title = Optional.empty();

  @Option(
      names = "--class",
      paramLabel = "CLASS",
      description = "The class that manages these people.")
  private Optional<String> localClass = Optional.empty();

  @Option(
      names = "--node",
      paramLabel = "NODE",
      description = "For a machine: the approvers' node that holds its card.")
  private Optional<String> node = Optional.empty();

  @Option(
      names = "--rules",
      paramLabel = "FILE",
      description = "For a machine: the file of its rules.")
  private Optional<Path> rules = Optional.empty();

  @Option(
      names = "--revoke",
      paramLabel = "NAME",
      split = ",",
      description = "Approvers to revoke in the same record.")
  private List<String> revoke = new ArrayList<>();

  @Option(
      names = "--revoke-machines",
      description = "Revoke all other machine approvers in the same record.")
  private boolean revokeMachines;

  @Override
  public Integer call() throws IOException, InterruptedException {
    ApproverChanges.Post post = post();
    Instant until = enrolment.until(Clock.systemUTC().instant());
    List<EnrolmentFile> files = paths.stream().map(EnrolmentFile::read).toList();
    List<String> names = files.stream().map(EnrolmentFile::name).toList();
    if (revoke.stream().anyMatch(names::contains)) {
      throw Names.mistake(
          "one name cannot be both added and revoked; for a new card, use 'countersign member"
              + " replace-card'");
    }
    try (RingUpdater updater = change.open(options)) {
      Ring ring = updater.ring();
      List<String> leaving = new ArrayList<>(revoke);
      if (revokeMachines) {
        ApproverChanges.machines(ring).stream()
            .filter(name -> !names.contains(name))
            .forEach(leaving::add);
      }
      ApproverChanges changes = new ApproverChanges(ring).revoke(leaving);
      CardEnrolment cards =
          CardEnrolment.adding(noKey ? changes.withoutRights() : changes, files, post, until);
      node.ifPresent(host ->
          updater.whenSigned(() ->
              Console.say(
                  "next, where %s runs: countersign node configure %s --card FILE --pin-file FILE"
                      .formatted(host, host))));
      return options.report(enrolment.enrol(updater, options, paths, cards));
    }
  }

  private ApproverChanges.Post post() {
    if (noKey && (!keys.isEmpty() || localClass.isPresent() || node.isPresent())) {
      throw Names.mistake(
          "--no-key is for people, and goes with none of --key, --class and --node");
    }
    if (node.isPresent() != rules.isPresent()) {
      throw Names.mistake("a machine needs both --node and --rules; a person needs neither");
    }
    if (node.isPresent() && (title.isPresent() || localClass.isPresent())) {
      throw Names.mistake("a machine has no title or class: leave out --title and --class");
    }
    return new ApproverChanges.Post(
        devices,
        keys,
        title,
        localClass,
        node.map(host -> new ApproverChanges.Hosting(host, RulesFile.read(rules.orElseThrow()))));
  }
}
