package io.countersign.deploy.cli.internal.backup;

import io.countersign.admin.internal.backup.Archive;
import io.countersign.admin.internal.backup.BackupHeader;
import io.countersign.admin.internal.backup.Parties;
import io.countersign.admin.internal.backup.PartyContent;
import io.countersign.admin.internal.backup.ShareCheck;
import io.countersign.client.internal.StagedFile;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.config.RecordFolder;
import io.countersign.deploy.local.NodeProcess;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.node.LogOwners;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.backup.CopyState;
import io.countersign.protocol.log.LogArchive;
import io.countersign.protocol.log.LogOwner;
import io.countersign.protocol.log.LogVerification;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Option;

/** Writes the backup of a party of this machine, for a copy that the party's own records list. */
final class Sealer {
  private static final Duration RECORD_WAIT = Duration.ofSeconds(30);
  private static final Duration POLL = Duration.ofMillis(200);
  private static final int TRIES = 3;
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmssSSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  private final RingFolder folder;
  private final Path output;
  private final Clock clock = Clock.systemUTC();

  /** The {@code --output} option. */
  static final class Output {
    @Option(
        names = {"-o", "--output"},
        paramLabel = "DIR",
        description = "Directory for the backups (default: the current one).")
    private Path directory = Path.of("");
  }

  /**
   * A written backup.
   *
   * @param fingerprint the ring's
   */
  record Sealed(
      String party, String copy, String file, String fingerprint, String fileFingerprint) {}

  /** Creates the output directory, so that a mistake shows before anybody approves. */
  Sealer(RingFolder folder, Output given) throws IOException {
    this.folder = folder;
    this.output = given.directory;
    if (Files.isRegularFile(output)) {
      throw new CommandFailure(ExitCode.LOCAL, output + " is a file: give --output a directory");
    }
    if (output.toAbsolutePath().normalize().startsWith(folder.path())) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "a backup in the ring's own directory would be lost with it: name another with --output");
    }
    if (!Files.isDirectory(output)) {
      PrivateFiles.folder(output);
    }
  }

  /** Gives a party the records that it lacks, after a wait in which a running node takes them. */
  void bringRecords(Ring.Party party, RecordFolder from, long sequence)
      throws IOException, InterruptedException {
    RecordFolder own = RecordFolder.beside(sources(party).recordFile());
    long deadline = System.nanoTime() + RECORD_WAIT.toNanos();
    while (own.text(sequence).isEmpty() && runs(party) && System.nanoTime() - deadline < 0) {
      Thread.sleep(POLL.toMillis());
    }
    from.copyTo(own);
  }

  private boolean runs(Ring.Party party) throws IOException {
    return party.role() != Role.REQUESTER
        && new NodeProcess(folder.node(party.name())).find().isPresent();
  }

  private Path config(Ring.Party party) {
    return Parties.config(Parties.place(folder, party), party);
  }

  private NodeKeys.Sources sources(Ring.Party party) {
    return party.role() == Role.REQUESTER
        ? NodeConfigReader.readClient(config(party)).sources()
        : NodeKeys.Sources.of(NodeConfigReader.read(config(party)));
  }

  /**
   * Writes a backup, and says so.
   *
   * @param id the copy, or empty for the party's latest
   */
  Sealed seal(Ring.Party party, String id) throws IOException {
    for (int tries = 0; tries < TRIES; tries++) {
      Optional<Sealed> sealed = trySealing(party, id);
      if (sealed.isPresent()) {
        return sealed.get();
      }
    }
    throw new CommandFailure(
        ExitCode.CANNOT_SUCCEED,
        "the ring's record kept changing while " + party.name() + " was copied: try again later");
  }

  /** Returns empty if a record arrived meanwhile, which may have changed the shares. */
  private Optional<Sealed> trySealing(Ring.Party party, String id) throws IOException {
    NodeKeys.Sources sources = sources(party);
    try (NodeKeys keys = NodeKeys.open(sources, clock)) {
      Ring ring = keys.ring();
      Custody.Copy copy = copy(ring, party.name(), id);
      PartyContent content = content(party, keys);
      Optional<ServiceStore> store = ServiceStore.of(folder, party.name());
      ShareCheck shares = new ShareCheck();
      Instant now = clock.instant();
      BackupHeader header =
          new BackupHeader(
              BackupHeader.VERSION,
              ring.name(),
              ring.genesis().hex(),
              party.name(),
              copy.id(),
              now.toEpochMilli(),
              ring.sequence(),
              copy.need(),
              List.of());
      List<String> records = new ArrayList<>();
      while (records.size() <= ring.sequence()) {
        records.add(keys.records().text(records.size()).orElseThrow());
      }
      Path file = output.resolve(party.name() + "-" + TIME.format(now) + "." + copy.kind());
      BackupFile written;
      try (StagedFile staged = StagedFile.beside(file)) {
        try (OutputStream out = Files.newOutputStream(staged.path())) {
          BackupFile.write(
              out,
              header,
              copy.custodians(),
              records,
              keys.identity(),
              plain -> Archive.pack(plain, content, shares));
        }
        if (keys.records().text(ring.sequence() + 1).isPresent()) {
          return Optional.empty();
        }
        shares.require(party.name(), ring.keysOf(party.name()));
        shares.requireLocks(copy, ring.keysOf(party.name()));
        written = BackupFile.read(staged.path());
        written.verify(ring);
        staged.create();
      }
      store.ifPresent(one -> one.savedIn(copy.id()));
      Console.say(
          "%s is in %s, whose fingerprint is %s; %d of %s can open it"
              .formatted(
                  party.name(),
                  file,
                  written.fingerprint(),
                  copy.need(),
                  Copies.names(copy.custodians())));
      return Optional.of(
          new Sealed(
              party.name(),
              copy.id(),
              file.toString(),
              header.fingerprint(),
              written.fingerprint()));
    }
  }

  private PartyContent content(Ring.Party party, NodeKeys keys) throws IOException {
    Path conf = config(party);
    if (party.role() == Role.REQUESTER) {
      return PartyContent.of(conf, NodeConfigReader.readClient(conf));
    }
    NodeConfig node = NodeConfigReader.read(conf);
    LogOwner owner = LogOwners.of(party.name(), keys.identity());
    LogVerification.Result log =
        party.role() == Role.SERVICE
            ? LogArchive.verify(node.log(), owner.identity(), owner.verifier())
            : LogVerification.of(node.log(), owner.identity(), owner.verifier());
    if (log instanceof LogVerification.Damaged damage) {
      throw new CommandFailure(
          ExitCode.INTEGRITY,
          "%s is damaged (%s), so this backup could not be restored: keep the earlier one"
              .formatted(damage.file(), damage.reason()));
    }
    if ((node.part() instanceof NodeConfig.CoordinatorPart coordinator
            && coordinator.database().isPresent())
        || (node.part() instanceof NodeConfig.ServicePart service
            && service.database().isPresent())) {
      Console.say("the shared database of " + party.name() + " is not in this backup: use pg_dump");
    }
    return PartyContent.of(conf, node);
  }

  private static Custody.Copy copy(Ring ring, String party, String id) {
    Custody.Copy copy =
        ring.policy().custody().copiesOf(party).stream()
            .filter(one -> id.isEmpty() || one.id().equals(id))
            .reduce((earlier, later) -> later)
            .orElseThrow(
                () ->
                    new CommandFailure(
                        ExitCode.REFUSED,
                        "record %d, the latest that %s has, lists no such copy of it: run 'countersign backup %s' where a requester is"
                            .formatted(ring.sequence(), party, party)));
    CopyState view = CopyState.of(ring, copy);
    if (!view.current()) {
      throw new CommandFailure(
          ExitCode.REFUSED,
          "copy %s is stale, because %s: run 'countersign backup %s' where a requester is"
              .formatted(copy.id(), view.reason(), party));
    }
    return copy;
  }

  static void sayFingerprint(List<Sealed> sealed) {
    sealed.stream()
        .findFirst()
        .ifPresent(
            one ->
                Console.say(
                    "keep backups away from this machine, and their fingerprints apart from them; the ring's is  "
                        + one.fingerprint()));
  }
}
