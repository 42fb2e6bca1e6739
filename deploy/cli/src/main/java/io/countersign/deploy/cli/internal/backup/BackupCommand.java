package io.countersign.deploy.cli.internal.backup;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.backup.BackupPlan;
import io.countersign.admin.internal.backup.Backups;
import io.countersign.admin.internal.backup.Copies;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.session.Session;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.change.ChangeOptions;
import io.countersign.deploy.cli.internal.options.DefaultOutput;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.options.Writes;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.cli.internal.terminal.WordsPrompt;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.internal.backup.CopyState;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign backup}: has a record name the copies, and seals those of this machine. */
@Writes(DefaultOutput.BACKUP)
@Command(
    name = "backup",
    description = {
      "Back up devices and other members, or restore them.",
      "A record of the admin key names the copy and who can open it. Members of this machine are then sealed, also while they run; for others, run 'backup seal' there. Without --custodians or --standby, a member's last copy is renewed.",
      "Example: countersign backup --all --custodians ada,ben,safe.enrol --need 2 -o /media/usb",
      ChangeOptions.EXITS
    },
    subcommands = {SealCommand.class, VerifyBackupCommand.class, PieceCommand.class},
    mixinStandardHelpOptions = true)
public final class BackupCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();
  @Mixin private ChangeOptions change = new ChangeOptions();
  @Mixin private OutputDirectory output = new OutputDirectory();
  @Mixin private Words words = new Words();

  @Parameters(paramLabel = "NAME", description = "A device, another node, or a requester.")
  private List<String> names = new ArrayList<>();

  @Option(
      names = "--all",
      description = "All members of the ring, except satellites and requesters for CI jobs.")
  private boolean all;

  @Option(
      names = "--custodians",
      paramLabel = "NAME|FILE",
      split = ",",
      description =
          "People of the ring, custodians of its backups, or the enrolment files of other cards.")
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
      names = "--hot",
      description = "With --standby: it may follow the device, and get all its future shares too.")
  private boolean hot;

  @Option(
      names = "--renew",
      description =
          "Approve the custodians once, for all future backups of these nodes: see 'backup seal --via'.")
  private boolean renew;

  @Option(
      names = "--accept-enrolments",
      description = "Do not compare words. Use this only if you created the cards yourself.")
  private boolean accept;

  /** Returns true if the arguments ask for a backup of parties, though one is called "restore". */
  public static boolean namesOnlyParties(List<String> arguments) {
    BackupCommand command = new BackupCommand();
    try {
      CommandLine.ParseResult parsed =
          new CommandLine(command)
              .setExpandAtFiles(false)
              .setCaseInsensitiveEnumValuesAllowed(true)
              .parseArgs(arguments.toArray(String[]::new));
      return !parsed.isUsageHelpRequested()
          && !parsed.isVersionHelpRequested()
          && command.names.stream()
              .skip(1)
              .allMatch(name ->
                  Name.isValid(name) && !name.equals("confirm") && Files.notExists(Path.of(name)));
    } catch (CommandLine.ParameterException notForBackup) {
      return false;
    }
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (names.isEmpty() != all) {
      throw new CommandFailure(ExitCode.LOCAL, "name the members to back up, or give --all");
    }
    if (names.contains("restore")) {
      Console.say("'restore' is taken as the name of a member; to restore, name the backup files");
    }
    BackupPlan plan = new BackupPlan(names, custodians, need, standby, hot, renew);
    BufferedReader answers = WordsPrompt.answers(options.isNonInteractive());
    BackupPlan.WordsCheck check =
        accept ? BackupPlan.WordsCheck.NONE : (maker, read) -> words.require(maker, read, answers);
    Listener listener = change.confirmation().advisory(options.isNonInteractive());
    return options.report(
        Backups.take(
                change.folder(options),
                change.settings(options),
                listener,
                plan,
                output.path(),
                check)
            .change());
  }

  @Command(
      name = "list",
      description = "List the copies that the ring's record names.",
      mixinStandardHelpOptions = true)
  int list(@Mixin RingOptions where) throws IOException, InterruptedException {
    try (Session session = Session.current(where.existing(), Console::say)) {
      List<CopyState> views = Backups.list(where.existing(), session);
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
        "This cannot be undone: they can no longer be restored. A file that still exists can still be opened by its custodians.",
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
      return where.report(Backups.forget(updater, ids));
    }
  }
}
