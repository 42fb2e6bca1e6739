package io.countersign.deploy.cli.internal.backup;

import io.countersign.admin.internal.backup.Parties;
import io.countersign.admin.internal.backup.Ticket;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.host.RingHome;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.change.ChangeOptions;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.local.LocalRing;
import io.countersign.deploy.local.ProcessLock;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign restore}: brings parties back from their backups. */
@Command(
    name = "restore",
    description = {
      "Restore devices and other parties from their backups.",
      "Give the cards of the custodians who are present. Without cards, it writes a request that they answer with 'backup release'; then repeat it with their answers. A restored device signs only configuration records until one lists the restore. In a running local ring this command has that record signed; elsewhere, start the node and run 'restore confirm'.",
      "Example: countersign restore amber-*.backup --card ada.card --card ben.card",
      "Exit codes: 0 done; 1 local error; 2 coordinator unreachable; 3 stale, foreign or refused; 4 waiting for pieces, a start or approval; 5 cannot succeed at present; 6 damaged."
    },
    mixinStandardHelpOptions = true)
public final class RestoreCommand implements Callable<Integer> {
  private static final String REQUEST = "restore.request";

  @Mixin private RingOptions options = new RingOptions();
  @Mixin private KnownRing.Options trust = new KnownRing.Options();
  @Mixin private Custodians custodians = new Custodians();
  @Mixin private RestoreRecord record = new RestoreRecord();

  @Parameters(paramLabel = "FILE", description = "A backup; at most one for each party.")
  private List<Path> paths = new ArrayList<>();

  @Option(
      names = "--piece",
      paramLabel = "FILE",
      description = "A custodian's answer to the request. Repeat it for each.")
  private List<Path> answers = new ArrayList<>();

  @Option(names = "--replace", description = "Move the party's damaged directory aside.")
  private boolean replace;

  @Option(
      names = "--store-only",
      paramLabel = "DIR",
      description =
          "Only write a crypto service's store to this new directory, even if the service was replaced or revoked.")
  private Optional<Path> store = Optional.empty();

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (paths.isEmpty()) {
      throw new CommandFailure(ExitCode.LOCAL, "name the backups to restore");
    }
    List<BackupFile> files = BackupFile.read(paths);
    KnownRing known = KnownRing.of(options, trust, files, store.isPresent());
    if (parties(files).stream().distinct().count() < files.size()) {
      throw new CommandFailure(
          ExitCode.LOCAL, "two of the backups are of the same party: name only its newest");
    }
    Path workspace = Restorer.workspace(RingHome.requireOwn(options.home()), options.ring());
    List<Ticket> tickets = new ArrayList<>();
    try (ProcessLock held =
        ProcessLock.acquire(
            workspace.resolve("lock"), () -> Console.say("waiting for another restore"))) {
      Objects.requireNonNull(held);
      Restorer.deleteStaged(options.folder());
      Release release = new Release(workspace);
      if (store.isPresent()) {
        return rescue(known, files, release, store.get().toAbsolutePath());
      }
      Restorer restorer = new Restorer(options.home(), known);
      List<BackupFile> missing = new ArrayList<>();
      for (BackupFile file : files) {
        Optional<Ticket> done = restorer.done(file, replace);
        if (done.isPresent()) {
          Console.say(
              file.header().party()
                  + " was restored from this copy before; --replace restores it again");
          tickets.add(done.get());
        } else {
          Copies.requireRestorable(known.ring(), file, trust.isPartial());
          restorer.requireFree(file, replace);
          missing.add(file);
        }
      }
      if (!missing.isEmpty()) {
        Originals.requireGone(options.folder(), known.ring(), parties(missing));
        if (!custodians.isGiven() && answers.isEmpty()) {
          return ask(release.request(missing));
        }
        tickets.addAll(restore(missing, restorer, release));
      }
      release.end();
    }
    return finish(tickets);
  }

  private static List<String> parties(List<BackupFile> files) {
    return files.stream().map(file -> file.header().party()).toList();
  }

  private int ask(Release.Request request) throws InterruptedException {
    OutputFile.of(OutputFile.derived(REQUEST), OutputFile.Existing.KEEP, paths)
        .write(Octets.of(Json.write(request)), Release.startsWith("recipient"));
    request
        .headers()
        .forEach(
            header ->
                Console.say(
                    "%s needs %d of %s"
                        .formatted(
                            header.party(), header.need(), Copies.names(header.custodians()))));
    Console.say(
        "Send them %s, for 'countersign backup release', and read them its words: %s"
            .formatted(REQUEST, request.words()));
    Console.say(
        "Then repeat this command with --piece for each answer, or with --card for those present.");
    return pending(Map.of("request", REQUEST, "words", request.words()));
  }

  private int rescue(KnownRing known, List<BackupFile> files, Release release, Path target)
      throws IOException, InterruptedException {
    StoreRescue.require(known.ring(), files, target);
    if (!custodians.isGiven() && answers.isEmpty()) {
      return ask(release.request(files));
    }
    BackupFile file = files.get(0);
    StoreRescue.extract(file, keys(files, release).get(0), target);
    release.end();
    Console.say(
        "the store is in %s. A thief of the service could forge its backup, so compare this fingerprint with the one that 'backup' printed: %s"
            .formatted(target, file.fingerprint()));
    if (options.json()) {
      Console.json(Map.of("store", target.toString(), "fingerprint", file.fingerprint()));
    }
    return ExitCode.DONE.code();
  }

  private List<byte[]> keys(List<BackupFile> files, Release release) throws IOException {
    Map<BackupFile, KeyPieces> pieces = custodians.pieces(files, options.isNonInteractive());
    for (Path answer : answers) {
      release.add(answer, pieces.values());
    }
    List<byte[]> keys = new ArrayList<>();
    for (KeyPieces some : pieces.values()) {
      keys.add(some.key());
    }
    return keys;
  }

  /** Restores all parties, or none if a key is incomplete. */
  private List<Ticket> restore(List<BackupFile> files, Restorer restorer, Release release)
      throws IOException {
    List<byte[]> keys = keys(files, release);
    List<String> lines = new ArrayList<>();
    files.forEach(
        file ->
            lines.add(
                "This restores "
                    + file.header().describe()
                    + ", whose fingerprint is "
                    + file.fingerprint()
                    + "."));
    lines.add("What the party did after that is lost from its log. No other copy of it may run.");
    return restorer.restore(
        files,
        keys,
        outside -> {
          lines.addAll(outside);
          record.change().confirmation().require(lines, options.isNonInteractive());
        });
  }

  private int finish(List<Ticket> tickets) throws IOException, InterruptedException {
    RingFolder folder = options.existing();
    if (folder.hasRequester() && new LocalRing(folder).supervisor().isPresent()) {
      return record.sign(options, tickets);
    }
    Console.say(
        "start the restored nodes with their service, or a local ring with 'countersign up'");
    Console.say(RestoreRecord.next(tickets));
    return pending(Map.of("restored", tickets.stream().map(Ticket::text).toList()));
  }

  private int pending(Map<String, Object> fields) {
    if (options.json()) {
      Map<String, Object> result = new TreeMap<>(fields);
      result.put("exit", ExitCode.PENDING.code());
      Console.json(result);
    }
    return ExitCode.PENDING.code();
  }

  @Command(
      name = "confirm",
      description = {
        "Have the record signed that lists a restore.",
        "The record also refreshes each key of the restored devices whose holders are all up.",
        ChangeOptions.EXITS
      },
      mixinStandardHelpOptions = true)
  int confirm(
      @Mixin RingOptions where,
      @Mixin RestoreRecord signing,
      @Parameters(
              arity = "0..*",
              paramLabel = "TICKET",
              description = "As 'restore' printed it (default: those of this machine).")
          @Nullable List<String> given)
      throws IOException, InterruptedException {
    List<Ticket> tickets = new ArrayList<>();
    if (given == null) {
      for (Path party : Parties.all(where.existing())) {
        Ticket.in(party).ifPresent(tickets::add);
      }
    } else {
      given.forEach(text -> tickets.add(Ticket.parse(text)));
    }
    if (tickets.isEmpty()) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "nothing was restored on this machine: give the ticket that 'countersign restore' printed");
    }
    return signing.sign(where, tickets);
  }
}
