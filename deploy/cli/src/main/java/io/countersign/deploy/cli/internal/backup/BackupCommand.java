package io.countersign.deploy.cli.internal.backup;

import io.countersign.admin.internal.backup.Parties;
import io.countersign.admin.internal.change.RingUpdater;
import io.countersign.admin.internal.session.Session;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.change.ChangeOptions;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.cli.internal.terminal.WordsPrompt;
import io.countersign.deploy.config.internal.EnrolmentFile;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.backup.CopyEntries;
import io.countersign.protocol.internal.backup.CopyState;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign backup}: has a record name the copies, and seals those of this machine. */
@Command(
    name = "backup",
    description = {
      "Back up devices and other parties to custodians' cards.",
      "A record of the admin key names the copy and who can open it. Parties of this machine are then sealed, also while they run; for others, run 'backup seal' there. Without --custodians or --standby, a party's last copy is renewed.",
      "Example: countersign backup --all --custodians ada,ben,safe.enrol --need 2 -o /media/usb",
      ChangeOptions.EXITS
    },
    subcommands = {SealCommand.class, VerifyBackupCommand.class, ReleaseCommand.class},
    mixinStandardHelpOptions = true)
public final class BackupCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();
  @Mixin private ChangeOptions change = new ChangeOptions();
  @Mixin private Sealer.Output output = new Sealer.Output();
  @Mixin private Words words = new Words();

  @Parameters(paramLabel = "NAME", description = "A device, another node, or a requester.")
  private List<String> names = new ArrayList<>();

  @Option(names = "--all", description = "All parties of the ring, except satellites.")
  private boolean all;

  @Option(
      names = "--custodians",
      paramLabel = "NAME|FILE",
      split = ",",
      description = "People of the ring, or the enrolment files of other cards.")
  private List<String> custodians = new ArrayList<>();

  @Option(
      names = "--need",
      paramLabel = "L",
      description = "How many custodians can open it (default: a majority).")
  private Optional<Integer> need = Optional.empty();

  @Option(
      names = "--standby",
      paramLabel = "FILE",
      description = "The enrolment file of a standby machine's card, which alone can open it.")
  private Optional<Path> standby = Optional.empty();

  @Option(
      names = "--accept-enrolments",
      description = "Do not compare words. Use this only if you created the cards yourself.")
  private boolean accept;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (names.isEmpty() != all) {
      throw mistake("name the parties to back up, or give --all");
    }
    if (standby.isPresent() && (all || !custodians.isEmpty())) {
      throw mistake(
          "--standby goes with neither --all nor --custodians: name the party that it stands by for");
    }
    if (need.isPresent() && custodians.isEmpty()) {
      throw mistake("--need goes with --custodians");
    }
    Sealer sealer = new Sealer(options.existing(), output);
    try (RingUpdater updater = change.open(options)) {
      List<Custody.Copy> copies = copies(updater.ring());
      updater.requireVersion(AccessPolicy.RECORD_VERSION, "it lists backups");
      updater.whenActive(() -> seal(updater, sealer, copies));
      return options.report(
          updater.apply(
              ring -> {
                RingChange listed = RingChange.of(ring);
                copies.forEach(copy -> listed.custody(custody -> custody.with(copy)));
                return listed;
              },
              copies.stream()
                  .map(Custody.Copy::party)
                  .distinct()
                  .collect(Collectors.joining(", ", "it lists copies of ", ""))));
    }
  }

  private List<Custody.Copy> copies(Ring ring) throws IOException {
    List<Ring.Party> parties =
        all
            ? ring.parties().stream()
                .filter(party -> !party.revoked() && party.role() != Role.SATELLITE)
                .toList()
            : names.stream().distinct().map(name -> Parties.require(ring, name)).toList();
    BufferedReader answers = WordsPrompt.answers(options.isNonInteractive());
    if (standby.isPresent()) {
      List<Custody.Custodian> one = List.of(enrolled(ring, standby.get(), answers));
      return parties.stream()
          .map(party -> CopyEntries.draft(ring, party, Custody.Copy.STANDBY, 1, one))
          .toList();
    }
    if (custodians.isEmpty()) {
      return parties.stream().flatMap(party -> renewed(ring, party)).toList();
    }
    int needed = need.orElse(custodians.size() / 2 + 1);
    if (needed < 2 || needed > custodians.size()) {
      throw mistake(
          "a backup needs at least 2 custodians to open it, and at most all %d: correct --need or --custodians"
              .formatted(custodians.size()));
    }
    List<Custody.Custodian> chosen = new ArrayList<>();
    for (String custodian : custodians) {
      chosen.add(custodian(ring, custodian.strip(), answers));
    }
    if (chosen.stream().map(Custody.Custodian::agreement).distinct().count() < chosen.size()) {
      throw mistake("--custodians names one card twice");
    }
    return parties.stream()
        .map(party -> CopyEntries.draft(ring, party, Custody.Copy.BACKUP, needed, chosen))
        .toList();
  }

  /**
   * Repeats a party's last backup and last standby. A person of the ring gets their present card.
   */
  private static Stream<Custody.Copy> renewed(Ring ring, Ring.Party party) {
    Map<String, Custody.Copy> last = new LinkedHashMap<>();
    ring.policy().custody().copiesOf(party.name()).forEach(copy -> last.put(copy.kind(), copy));
    if (last.isEmpty()) {
      throw mistake(party.name() + " has no copy to renew: give --custodians or --standby");
    }
    return last.values().stream()
        .map(
            copy ->
                CopyEntries.draft(
                    ring,
                    party,
                    copy.kind(),
                    copy.need(),
                    copy.custodians().stream()
                        .map(was -> person(ring, was.name()).orElse(was))
                        .toList()));
  }

  private Custody.Custodian custodian(Ring ring, String given, BufferedReader answers)
      throws IOException {
    Optional<Custody.Custodian> person = person(ring, given);
    if (person.isPresent()) {
      return person.get();
    }
    if (Name.isValid(given) && !Files.exists(Path.of(given))) {
      throw mistake(
          "'%s' is neither a person of the ring nor a file: name one of %s, or an enrolment file of 'countersign card new'"
              .formatted(
                  given, ring.policy().people().stream().map(AccessPolicy.Person::name).toList()));
    }
    return enrolled(ring, Path.of(given), answers);
  }

  private static Optional<Custody.Custodian> person(Ring ring, String name) {
    Optional<AccessPolicy.Person> person = ring.policy().person(name);
    if (person.isPresent() && ring.agent(name).filter(ring::revokes).isPresent()) {
      throw new CommandFailure(
          ExitCode.REFUSED,
          name + " is revoked, and cannot be a custodian: give other --custodians");
    }
    return person.map(
        one -> new Custody.Custodian(name, Enrolment.verified(one.enrolment()).agreementKey()));
  }

  /** Reads an enrolment file, and has it confirmed unless the record knows its card. */
  private Custody.Custodian enrolled(Ring ring, Path path, BufferedReader answers)
      throws IOException {
    EnrolmentFile file = EnrolmentFile.read(path);
    Custody.Custodian custodian =
        new Custody.Custodian(file.name(), file.enrolment().agreementKey());
    if (!accept
        && ring.policy().custody().copies().stream()
            .noneMatch(copy -> copy.custodians().contains(custodian))) {
      words.require(file.name(), file.words(), answers);
    }
    return custodian;
  }

  private static void seal(RingUpdater updater, Sealer sealer, List<Custody.Copy> copies)
      throws IOException, InterruptedException {
    List<Sealer.Sealed> sealed = new ArrayList<>();
    List<String> elsewhere = new ArrayList<>();
    for (Custody.Copy copy : copies) {
      Ring.Party party = updater.ring().party(copy.party()).orElseThrow();
      if (Parties.isHere(updater.folder(), party)) {
        sealer.bringRecords(party, updater.session().keys().records(), updater.ring().sequence());
        sealed.add(sealer.seal(party, copy.id()));
      } else {
        elsewhere.add(copy.party());
        Console.say(
            "no backup of %s exists yet; on its machine, run: countersign backup seal %s --ring %s --copy %s"
                .formatted(copy.party(), copy.party(), updater.ring().name(), copy.id()));
      }
    }
    Sealer.sayFingerprint(sealed);
    Copies.nextRefresh(updater.ring(), copies.stream().map(Custody.Copy::party).toList())
        .ifPresent(Console::say);
    updater.report("sealed", sealed);
    updater.report("elsewhere", elsewhere);
  }

  @Command(
      name = "list",
      description = "List the copies that the ring's record names.",
      mixinStandardHelpOptions = true)
  int list(@Mixin RingOptions where) throws IOException, InterruptedException {
    try (Session session = Session.current(where.existing(), Console::say)) {
      List<CopyState> views = new ArrayList<>();
      for (CopyState copy : CopyState.all(session.ring())) {
        views.add(ServiceStore.judge(where.existing(), copy));
      }
      if (where.json()) {
        Console.json(views);
      } else if (views.isEmpty()) {
        Console.say("the record names no copy: make one with 'countersign backup'");
      } else {
        views.forEach(view -> Console.print(Copies.line(view)));
      }
    }
    return ExitCode.DONE.code();
  }

  @Command(
      name = "forget",
      description = {
        "Remove destroyed copies from the ring's record.",
        "They can no longer be restored. A file that still exists can still be opened by its custodians.",
        ChangeOptions.EXITS
      },
      mixinStandardHelpOptions = true)
  int forget(
      @Mixin RingOptions where,
      @Mixin ChangeOptions asked,
      @Parameters(arity = "1..*", paramLabel = "COPY", description = "An id of 'backup list'.")
          List<String> ids)
      throws IOException, InterruptedException {
    try (RingUpdater updater = asked.open(where)) {
      return where.report(
          updater.apply(
              ring -> {
                RingChange fewer = RingChange.of(ring);
                ids.forEach(id -> fewer.custody(custody -> custody.withoutCopy(id)));
                return fewer;
              },
              "it lists no copy " + String.join(", ", ids)));
    }
  }

  private static CommandFailure mistake(String message) {
    return new CommandFailure(ExitCode.LOCAL, message);
  }
}
