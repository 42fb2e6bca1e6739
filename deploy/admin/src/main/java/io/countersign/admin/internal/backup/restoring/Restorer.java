package io.countersign.admin.internal.backup.restoring;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.backup.KnownRing;
import io.countersign.admin.internal.backup.Ticket;
import io.countersign.admin.internal.backup.content.LockCheck;
import io.countersign.admin.internal.backup.content.PartyContent;
import io.countersign.admin.internal.backup.content.PartyDirectories;
import io.countersign.admin.internal.backup.content.RestoredSettings;
import io.countersign.admin.internal.backup.custodians.PieceExchange;
import io.countersign.admin.internal.backup.format.Archive;
import io.countersign.admin.internal.backup.format.BackupFile;
import io.countersign.admin.internal.hosts.SecretMove;
import io.countersign.admin.internal.hosts.SiteApprovers;
import io.countersign.agent.internal.console.ConsoleFolder;
import io.countersign.coordinator.internal.replication.OpenRequestCloser;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.config.internal.SecretPaths;
import io.countersign.deploy.guard.BootClock;
import io.countersign.deploy.guard.MarkFile;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.internal.SystemPlace;
import io.countersign.deploy.node.LogOwners;
import io.countersign.device.internal.check.PauseFile;
import io.countersign.protocol.engine.internal.token.ProtectedFiles;
import io.countersign.protocol.engine.internal.token.Protection;
import io.countersign.protocol.engine.internal.token.TokenChoice;
import io.countersign.protocol.engine.internal.token.TokenKey;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.guard.Mark;
import io.countersign.protocol.guard.Reading;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.log.NodeLog;
import io.countersign.protocol.log.Restoration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Unpacks a verified backup as its party's directory. It builds and checks the directory elsewhere,
 * and one rename puts it in place, so a crash leaves all of it or nothing.
 */
public final class Restorer {
  private final Path home;
  private final RingFolder folder;
  private final KnownRing known;
  private final Listener listener;
  private final Optional<TokenChoice> token;
  private final Clock clock = Clock.systemUTC();

  /** The caller holds the lock of the {@link PieceExchange#workspace}. */
  Restorer(Path home, KnownRing known, Listener listener, Optional<TokenChoice> token) {
    this.token = token;
    this.listener = listener;
    this.home = home;
    this.folder = RingFolder.of(home, known.ring().name());
    this.known = known;
  }

  private Ring.Party party(BackupFile file) {
    return PartyDirectories.requireEligible(known.ring(), file.header().party());
  }

  /**
   * Returns the ticket if an earlier run restored this backup, and it is not to be restored again.
   */
  Optional<Ticket> done(BackupFile file, boolean replace) throws IOException {
    return Ticket.in(PartyDirectories.directory(folder, party(file)))
        .filter(ticket -> ticket.copy().equals(file.header().copy()) && !replace);
  }

  /** Deletes the decrypted files of restores, including those that were killed. */
  public static void deleteStaged(RingFolder folder) throws IOException {
    for (Path staged : folder.stagedRestores()) {
      PrivateFiles.deleteTree(staged);
    }
  }

  /**
   * Restores parties, and wipes their keys.
   *
   * @param confirm gets the settings that reach outside a directory, before any party is in place
   */
  List<Ticket> restore(
      List<RestorePreview> opened, ReplacedNodes replaced, Consumer<List<String>> confirm)
      throws IOException {
    Path workspace = PieceExchange.workspace(home, known.ring().name());
    List<BackupFile> files = opened.stream().map(RestorePreview::file).toList();
    List<Ticket> tickets = new ArrayList<>();
    try {
      List<String> outside = new ArrayList<>();
      for (RestorePreview backup : opened) {
        outside.addAll(unpack(backup));
      }
      confirm.accept(outside);
      for (BackupFile file : files) {
        Ring.Party party = party(file);
        Path staged = folder.stagedRestore(party.name());
        Ticket ticket = Ticket.of(file);
        PrivateFiles.create(staged.resolve(PartyContent.TICKET), ticket.text() + "\n");
        prepare(PartyDirectories.config(staged, party), party, ticket);
        tickets.add(ticket);
      }
      replaced.stop(files);
      for (Ticket ticket : tickets) {
        Ring.Party party = PartyDirectories.requireEligible(known.ring(), ticket.party());
        Path staged = folder.stagedRestore(party.name());
        if (party.role() == Role.SERVICE) {
          StoreRescue.carryOver(
              PartyDirectories.directory(folder, party), staged, ticket.copy(), listener);
        }
        syncDirectories(staged);
        install(staged, party, workspace);
      }
    } finally {
      deleteStaged(folder);
    }
    return tickets;
  }

  private List<String> unpack(RestorePreview backup) throws IOException {
    BackupFile file = backup.file();
    Ring.Party party = party(file);
    Path staged = folder.stagedRestore(party.name());
    if (token.isPresent() && SecretMove.ROLES.contains(party.role())) {
      TokenKey under = token.get().enrol(staged, party.name()).key();
      listener.progress(party.name() + ": " + SecretMove.summary(Optional.of(under)));
    } else if (token.isPresent()) {
      listener.progress(party.name() + ": only devices and approvers' nodes can have a token");
    }
    Archive.Visitor unpacker = Archive.into(PrivateFiles.folder(staged), backup.secrets());
    file.open(backup.key(), content -> Archive.read(content, unpacker));
    // Commands would signal the processes that its pid files name.
    PrivateFiles.deleteTree(new RingFolder.NodeFolder(staged).run());
    known.writeTo(staged);
    Path conf = PartyDirectories.config(staged, party);
    RestoredSettings settings = new RestoredSettings(staged);
    if (party.role() == Role.REQUESTER) {
      settings.require(NodeConfigReader.readClient(conf).sources(), party.name());
      return List.of();
    }
    NodeConfig node = NodeConfigReader.read(conf);
    List<String> outside = settings.require(node, party.name());
    protect(staged, SecretPaths.of(node), listener);
    return outside;
  }

  /** Encrypts the cards and PINs with unusual names, which only the settings show to be secret. */
  public static void protect(Path staged, List<Path> secrets, Listener listener)
      throws IOException {
    if (Protection.of(staged).isEmpty()) {
      return;
    }
    for (Path file : secrets) {
      if (file.startsWith(staged.toAbsolutePath().normalize())) {
        ProtectedFiles.encryptInPlace(file);
      }
      if (!ProtectedFiles.isEncrypted(file)) {
        listener.progress(
            "WARNING: %s stays a plain file: move it into the node's keys/, correct node.conf, and run 'countersign node protect'"
                .formatted(file.getFileName()));
      }
    }
  }

  /** Checks the directory as its party would, and records the restore in its log. */
  private void prepare(Path conf, Ring.Party party, Ticket ticket) throws IOException {
    if (party.role() == Role.REQUESTER) {
      NodeKeys.open(NodeConfigReader.readClient(conf).sources(), clock).close();
      return;
    }
    NodeConfig node = NodeConfigReader.read(conf);
    if (node.part() instanceof NodeConfig.AgentsPart agents) {
      suspendAccounts(
          agents
              .console()
              .map(NodeConfig.Console::folder)
              .orElse(conf.resolveSibling(ConsoleFolder.NAME)));
    }
    if (node.part() instanceof NodeConfig.CoordinatorPart coordinator
        && coordinator.database().isEmpty()) {
      OpenRequestCloser.markRestored(coordinator.journal());
    }
    RestoredPauses pauses = new RestoredPauses(clock);
    try (NodeKeys keys = NodeKeys.open(node, clock);
        NodeLog log =
            NodeLog.open(
                node.log(),
                LogOwners.of(party.name(), keys.identity()),
                clock,
                party.role() == Role.DEVICE ? pauses : entry -> {})) {
      log.commit(
          List.of(
              new Restoration(ticket.id(), ticket.copy(), System.getProperty("user.name"))
                  .entry()));
      if (node.part() instanceof NodeConfig.DevicePart device && device.guard().isPresent()) {
        restartSilence(new MarkFile(device.guard().get().folder(), party.name(), keys.identity()));
      }
    }
    if (node.part() instanceof NodeConfig.DevicePart device) {
      PauseFile own = PauseFile.beside(device.shares());
      RestoredPauses.carryOver(PartyDirectories.directory(folder, party), own);
      pauses.lines(party.name(), own).forEach(listener::progress);
    }
  }

  private void suspendAccounts(Path console) {
    ConsoleFolder accounts = new ConsoleFolder(console);
    accounts.suspendAll();
    List<String> names = accounts.list().stream().map(ConsoleFolder.Entry::name).toList();
    if (!names.isEmpty()) {
      listener.progress(
          "the console's accounts (%s) are as they were at the backup, and suspended: release each that should still exist with 'countersign member account consent NAME'"
              .formatted(String.join(", ", names)));
    }
  }

  /**
   * Resets the guard's timers, so that the time that the backup spent in storage does not count as
   * missed heartbeats. The heartbeat counters and an alarm's hold stay.
   */
  private void restartSilence(MarkFile marks) throws IOException {
    Mark was = marks.read();
    Reading now = BootClock.ofThisMachine(clock).get();
    marks.save(Mark.of(now, Duration.ZERO, was.counters(), was.erased()).heldFor(was.heldAt(now)));
  }

  private static void syncDirectories(Path root) throws IOException {
    try (Stream<Path> all = Files.walk(root)) {
      for (Path directory : all.filter(Files::isDirectory).toList()) {
        PrivateFiles.sync(directory);
      }
    }
  }

  private void install(Path staged, Ring.Party party, Path workspace) throws IOException {
    Path place = PartyDirectories.directory(folder, party);
    PrivateFiles.folder(place.resolveSibling(""));
    if (!folder.exists()) {
      PrivateFiles.replace(folder.record(), known.records().get(0));
      DurableFiles.syncParent(folder.path());
    }
    Optional<SystemPlace> system = SystemPlace.forHome(home);
    if (system.isPresent() && party.role() != Role.REQUESTER) {
      system.get().expose(known.ring().name(), party.name());
    }
    if (Files.exists(place, LinkOption.NOFOLLOW_LINKS)) {
      Path remains = workspace.resolve(party.name() + ".remains-" + clock.millis());
      PrivateFiles.move(place, remains);
      listener.progress(
          "what was left of %s is in %s: destroy it once every key signs, unless it is needed as evidence"
              .formatted(party.name(), remains));
    }
    LockCheck.forget(folder, party.name());
    PrivateFiles.move(staged, place);
    SiteApprovers.in(folder).leaveOff(party.name());
    listener.progress(party.name() + " is restored in " + place);
  }
}
