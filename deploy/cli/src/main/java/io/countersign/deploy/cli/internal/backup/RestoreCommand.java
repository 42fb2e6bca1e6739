package io.countersign.deploy.cli.internal.backup;

import io.countersign.admin.internal.backup.Backups;
import io.countersign.admin.internal.backup.Ticket;
import io.countersign.admin.internal.backup.custodians.CustodianCards;
import io.countersign.admin.internal.backup.custodians.PieceExchange;
import io.countersign.admin.internal.backup.restoring.BackupSource;
import io.countersign.admin.internal.backup.restoring.Restore;
import io.countersign.admin.internal.backup.restoring.StandbyWatch;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.change.ChangeOptions;
import io.countersign.deploy.cli.internal.options.DefaultOutput;
import io.countersign.deploy.cli.internal.options.DurationConverter;
import io.countersign.deploy.cli.internal.options.PastConverter;
import io.countersign.deploy.cli.internal.options.ProposerOptions;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.options.TokenOptions;
import io.countersign.deploy.cli.internal.options.WithoutTokenOption;
import io.countersign.deploy.cli.internal.options.Writes;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.local.LocalRing;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign backup restore}: brings parties back from their backups. */
@Writes(DefaultOutput.RESTORE_REQUEST)
@Command(
    name = "restore",
    description = {
      "Restore devices and other members from their backups.",
      "Give the cards of the custodians who are present. Without cards, it writes a request that they answer with 'backup release'; then repeat it with their answers. A restored device signs no documents until the ring's record lists the restore. In a running local ring this command has that record signed; elsewhere, start the node and run 'backup restore confirm'.",
      "Shares are then refreshed, which outdates the other devices' backups: take new ones, unless they renew themselves. While enough devices work, 'device replace' needs no backup.",
      "Example: countersign backup restore amber-*.backup --card ada.card --card ben.card",
      "Exit codes: 0 done; 1 local error; 2 coordinator unreachable; 3 stale, foreign or refused; 4 waiting for pieces, a start or approval; 5 cannot succeed at present; 6 damaged."
    },
    mixinStandardHelpOptions = true)
public final class RestoreCommand implements Callable<Integer> {
  private static final String REQUEST = "restore.request";

  @Mixin private RingOptions options = new RingOptions();
  @Mixin private TrustOptions trust = new TrustOptions();
  @Mixin private TokenOptions token = new TokenOptions();
  @Mixin private WithoutTokenOption plain = new WithoutTokenOption();
  @Mixin private Custodians custodians = new Custodians();
  @Mixin private RestoreRecordOptions record = new RestoreRecordOptions();

  @Parameters(
      paramLabel = "FILE|NAME",
      description =
          "A backup, at most one for each member; or a node, for its newest renewed file on this host.")
  private List<Path> paths = new ArrayList<>();

  @Option(
      names = "--via",
      paramLabel = "COMMAND",
      description =
          "Take the nodes' files from the store that this command reaches, such as 'ssh USER@HOST', and renew them there again. Without NAME, restore all its nodes.")
  private Optional<String> via = Optional.empty();

  @Option(
      names = "--before",
      paramLabel = "TIME",
      converter = PastConverter.Moment.class,
      description =
          "Take only files that were stored before this time, such as 2026-01-06T17:00Z, or 3d for three days ago.")
  private Optional<Instant> before = Optional.empty();

  @Option(
      names = "--piece",
      paramLabel = "FILE",
      description = "A custodian's answer to the request. Repeat it for each.")
  private List<Path> answers = new ArrayList<>();

  @Option(
      names = "--replace",
      description =
          "Move the member's damaged directory aside, which cannot be undone. Keep its node running: one given by NAME is stopped once its backup has opened.")
  private boolean replace;

  @Option(
      names = "--store-only",
      paramLabel = "DIR",
      description =
          "Only write a crypto service's store to this new directory, even if the service was replaced or revoked.")
  private Optional<Path> store = Optional.empty();

  @Option(
      names = "--when-down",
      paramLabel = "DURATION",
      converter = DurationConverter.Seconds.class,
      description =
          "Be a hot standby: prove each new version of FILE, and restore it once its device has been down this long.")
  private Optional<Duration> whenDown = Optional.empty();

  @Override
  public Integer call() throws IOException, InterruptedException {
    if ((via.isPresent() || before.isPresent()) && (whenDown.isPresent() || store.isPresent())) {
      throw new CommandFailure(
          ExitCode.LOCAL, "--via and --before go with neither --when-down nor --store-only");
    }
    if (whenDown.isPresent()) {
      return standBy(whenDown.get());
    }
    paths = Backups.among(paths, Path.of(REQUEST), answers);
    Optional<BackupSource> source =
        BackupSource.of(paths, via, before).filter(one -> store.isEmpty());
    if (!options.folder().exists()) {
      Optional<Path> welcome = trust.value().welcome();
      if (source.isEmpty() && !paths.isEmpty()) {
        options.defaultToRingOfFile(Backups.ringOf(paths.get(0)));
      } else if (source.isPresent() && welcome.isPresent()) {
        options.defaultToRingOfFile(BackupSource.ringOf(welcome.get()));
      }
    }
    Restore restore =
        new Restore(
            options.home(),
            options.ring(),
            trust.value(),
            custodians.cards(options.isNonInteractive()),
            answers,
            record.listener(options),
            token.choice(),
            plain.isGivenInPlaceOf(token));
    Restore.Result result =
        store.isPresent()
            ? restore.store(paths, store.get().toAbsolutePath())
            : source.isPresent()
                ? restore.nodes(source.get(), replace)
                : restore.parties(paths, replace);
    if (result instanceof Restore.NeedsPieces needs) {
      return ask(needs.request());
    }
    if (result instanceof Restore.StoreWritten written) {
      return print(written);
    }
    return finish((Restore.Restored) result);
  }

  private int standBy(Duration downtime) throws IOException, InterruptedException {
    CustodianCards cards = custodians.cards(/* nonInteractive= */ true);
    if (paths.size() != 1 || cards.cards().size() != 1 || store.isPresent() || !answers.isEmpty()) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "--when-down goes with one file and one --card, and neither --piece nor --store-only");
    }
    record.unattended();
    Restore restore =
        new Restore(
            options.home(),
            options.ring(),
            trust.value(),
            cards,
            answers,
            record.listener(options),
            token.choice(),
            plain.isGivenInPlaceOf(token));
    return finish(
        (Restore.Restored) new StandbyWatch(restore, paths.get(0), downtime).takeOver(replace));
  }

  private int ask(PieceExchange.Request request) throws InterruptedException {
    OutputFile.of(OutputFile.derived(REQUEST), OutputFile.Existing.KEEP, paths)
        .write(Octets.of(Json.write(request)), PieceExchange.startsWith("recipient"));
    request
        .headers()
        .forEach(header ->
            Console.say(
                "%s needs %d of %s"
                    .formatted(header.party(), header.need(), header.custodianNames())));
    Console.say(
        "Send them %s, for 'countersign backup release', and read them its words: %s"
            .formatted(REQUEST, request.words()));
    Console.say(
        "Then repeat this command with --piece for each answer, or with --card for those present.");
    return pending(Map.of("request", REQUEST, "words", request.words()));
  }

  private int print(Restore.StoreWritten written) {
    Console.say(
        "the store is in %s. A thief of the service could forge its backup, so compare this fingerprint with the one that 'backup' printed: %s"
            .formatted(written.directory(), written.fingerprint()));
    if (options.json()) {
      Console.json(
          Map.of("store", written.directory().toString(), "fingerprint", written.fingerprint()));
    }
    return ExitCode.DONE.code();
  }

  private int finish(Restore.Restored restored) throws IOException, InterruptedException {
    List<Ticket> tickets = restored.tickets();
    if (restored.storeFails()) {
      record.keepShares();
    }
    RingFolder folder = options.existing();
    if (folder.hasRequester() && new LocalRing(folder).supervisor().isPresent()) {
      return record.sign(options, Optional.empty(), tickets);
    }
    Console.say(
        "start the restored nodes with their service, or a local ring with 'countersign up'");
    Console.say(record.next(tickets));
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
        "The record also refreshes each key of the restored devices whose holders are all up, unless the token or the backup store of one fails. A refresh cannot be undone.",
        ChangeOptions.EXITS
      },
      mixinStandardHelpOptions = true)
  int confirm(
      @Mixin RingOptions where,
      @Mixin RestoreRecordOptions signing,
      @Mixin ProposerOptions who,
      @Parameters(
              arity = "0..*",
              paramLabel = "TICKET",
              description = "As 'backup restore' printed it (default: those of this machine).")
          @Nullable List<String> given)
      throws IOException, InterruptedException {
    return signing.sign(
        where,
        who.proposer(where),
        given == null
            ? Restore.tickets(where.existing())
            : given.stream().map(Ticket::parse).toList());
  }
}
