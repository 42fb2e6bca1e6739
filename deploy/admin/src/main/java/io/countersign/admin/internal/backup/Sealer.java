package io.countersign.admin.internal.backup;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.backup.content.LockCheck;
import io.countersign.admin.internal.backup.content.PartyContent;
import io.countersign.admin.internal.backup.content.PartyDirectories;
import io.countersign.admin.internal.backup.content.ShareCheck;
import io.countersign.admin.internal.backup.format.Archive;
import io.countersign.admin.internal.backup.format.BackupFile;
import io.countersign.admin.internal.backup.format.BackupHeader;
import io.countersign.admin.internal.hosts.SiteApprovers;
import io.countersign.admin.internal.session.Session;
import io.countersign.client.internal.Deadline;
import io.countersign.client.internal.StagedFile;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.config.RecordFolder;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.node.LogOwners;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.custody.HotStandbys;
import io.countersign.protocol.evidence.internal.custody.RenewingBackups;
import io.countersign.protocol.internal.backup.CopyEntries;
import io.countersign.protocol.internal.backup.CopyReceipt;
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

/**
 * Writes ("seals") the backup files of this machine's parties: it packs, checks, encrypts and signs
 * their content. The party's own configuration record must list the backup, with its custodians.
 */
public final class Sealer {
  private static final Duration RECORD_WAIT = Duration.ofSeconds(30);
  private static final Duration POLL = Duration.ofMillis(200);
  private static final int TRIES = 3;
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmssSSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  private final RingFolder folder;
  private final Path output;
  private final Listener listener;
  private final List<String> receipts = new ArrayList<>();
  private final Clock clock = Clock.systemUTC();

  /**
   * A written backup.
   *
   * @param fingerprint the ring's
   */
  public record Sealed(
      String party, String copy, String file, String fingerprint, String fileFingerprint) {}

  /** Chooses the name of a file. */
  public interface Naming {
    String of(BackupHeader header, String kind);
  }

  /** Creates the output directory, so that a mistake shows before anybody approves. */
  public Sealer(RingFolder folder, Path output, Listener listener) throws IOException {
    this.folder = folder;
    this.output = output;
    this.listener = listener;
    if (Files.isRegularFile(output)) {
      throw new AdminException(Reason.LOCAL, output + " is a file: give --output a directory");
    }
    if (output.toAbsolutePath().normalize().startsWith(folder.path())) {
      throw new AdminException(
          Reason.LOCAL,
          "a backup in the ring's own directory would be lost with it: name another with --output");
    }
    if (!Files.isDirectory(output)) {
      PrivateFiles.folder(output);
    }
  }

  /**
   * Writes the backups of parties of this machine.
   *
   * @param copy the copy, or empty for each party's latest
   */
  public List<Sealed> sealAll(List<String> names, String copy)
      throws IOException, InterruptedException {
    List<Sealed> sealed = new ArrayList<>();
    for (String name : names) {
      SiteApprovers.in(folder).catchUp(name);
      Ring.Party party = PartyDirectories.requireEligible(ring(name), name);
      if (!PartyDirectories.isHere(folder, party)) {
        throw new AdminException(
            Reason.LOCAL, name + " is not in " + folder.path() + ": run this on its machine");
      }
      sealed.add(seal(party, copy));
    }
    finish(sealed);
    return sealed;
  }

  /**
   * Returns the ring at a local node's latest record. For any other name, returns it at the
   * requester's, after fetching new records.
   */
  public Ring ring(String name) throws InterruptedException {
    if (folder.nodeNames().contains(name)) {
      try (NodeKeys keys =
          NodeKeys.open(NodeConfigReader.read(folder.node(name).config()), clock)) {
        return keys.ring();
      }
    }
    if (!folder.hasRequester()) {
      throw new AdminException(
          Reason.LOCAL,
          "ring %s has no node '%s'; it has %s"
              .formatted(folder.path().getFileName(), name, folder.nodeNames()));
    }
    try (Session session = Session.current(folder, listener)) {
      return session.ring();
    }
  }

  /** Gives a party the records that it lacks, after a wait in which a running node takes them. */
  void bringRecords(Ring.Party party, RecordFolder from, long sequence)
      throws IOException, InterruptedException {
    RecordFolder own = RecordFolder.beside(PartyDirectories.sources(folder, party).recordFile());
    Deadline.after(RECORD_WAIT)
        .await(
            POLL,
            () -> own.text(sequence).isPresent() || !PartyDirectories.isRunning(folder, party));
    from.copyTo(own);
  }

  private Path config(Ring.Party party) {
    return PartyDirectories.config(PartyDirectories.directory(folder, party), party);
  }

  /**
   * Writes a backup, and prints its file and fingerprint.
   *
   * @param id the copy, or empty for the party's latest
   */
  public Sealed seal(Ring.Party party, String id) throws IOException {
    return seal(party, id, Sealer::usualName);
  }

  public Sealed seal(Ring.Party party, String id, Naming naming) throws IOException {
    for (int tries = 0; tries < TRIES; tries++) {
      Optional<Sealed> sealed = trySealing(party, id, naming);
      if (sealed.isPresent()) {
        return sealed.get();
      }
    }
    throw new AdminException(
        Reason.CANNOT_SUCCEED,
        "the ring's record or the log's archive kept changing while "
            + party.name()
            + " was copied: try again later");
  }

  /**
   * Returns empty if a record arrived meanwhile, which may have changed the shares, or if the log
   * was being archived.
   */
  private Optional<Sealed> trySealing(Ring.Party party, String id, Naming naming)
      throws IOException {
    NodeKeys.Sources sources = PartyDirectories.sources(folder, party);
    try (NodeKeys keys = NodeKeys.open(sources, clock)) {
      Ring ring = keys.ring();
      Custody.Copy copy = copy(ring, party.name(), id);
      boolean hot = HotStandbys.isHot(copy);
      boolean renews = RenewingBackups.renews(copy);
      Custody.Copy held = CopyEntries.sealedAt(ring, copy);
      if (HotStandbys.isSuperseded(
          ring,
          party.name(),
          Ticket.in(PartyDirectories.directory(folder, party)).map(Ticket::id))) {
        throw new AdminException(
            Reason.REFUSED,
            "a hot standby has taken over from this machine of %s: run this there"
                .formatted(party.name()));
      }
      PartyContent content = content(party, keys);
      if (hot) {
        content.leaveOutArchivedLog();
      }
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
      Path file = output.resolve(naming.of(header, renews ? held.kind() : copy.kind()));
      BackupFile written;
      try (StagedFile staged = StagedFile.beside(file)) {
        try (OutputStream out = Files.newOutputStream(staged.path())) {
          BackupFile.write(
              out,
              header,
              held.custodians(),
              records,
              keys.identity(),
              plain -> Archive.pack(plain, shares.observing(content)));
        }
        if (keys.records().text(ring.sequence() + 1).isPresent()
            || content.wasArchivedMeanwhile()) {
          return Optional.empty();
        }
        shares.requireIntact(new LockCheck(folder, party.name()), ring.keysOf(party.name()));
        shares.require(party.name(), ring.keysOf(party.name()));
        shares.requireLocks(held, ring.keysOf(party.name()));
        written = BackupFile.read(staged.path());
        written.verify(ring);
        if (hot) {
          staged.replace();
          StandbyReport.feed(folder, copy.id()).expect();
        } else if (renews) {
          staged.create(); // Only a file that has left this host gets a receipt.
        } else {
          staged.create();
          receipts.add(
              CopyReceipt.sign(
                  ring, copy.id(), written.fingerprint(), party.name(), keys.identity(), now));
        }
      } finally {
        shares.forget();
      }
      store.ifPresent(one -> one.savedIn(copy.id(), listener));
      listener.progress(
          "%s is in %s, whose fingerprint is %s; %d of %s can open it"
              .formatted(
                  party.name(),
                  file,
                  written.fingerprint(),
                  copy.need(),
                  written.header().custodianNames()));
      return Optional.of(
          new Sealed(
              party.name(),
              copy.id(),
              file.toString(),
              header.fingerprint(),
              written.fingerprint()));
    }
  }

  private static String usualName(BackupHeader header, String kind) {
    return header.party()
        + (kind.equals(Custody.Copy.HOT_STANDBY) ? "" : "-" + time(header))
        + "."
        + kind;
  }

  /** Returns a backup's time as its file's name has it. */
  public static String time(BackupHeader header) {
    return TIME.format(Instant.ofEpochMilli(header.created()));
  }

  private PartyContent content(Ring.Party party, NodeKeys keys) throws IOException {
    Path conf = config(party);
    if (party.role() == Role.REQUESTER) {
      return PartyContent.of(conf, NodeConfigReader.readClient(conf));
    }
    NodeConfig node = NodeConfigReader.read(conf);
    LogOwner owner = LogOwners.of(party.name(), keys.identity());
    LogVerification.Result log = LogArchive.verify(node.log(), owner.identity(), owner.verifier());
    if (log instanceof LogVerification.Damaged damage) {
      throw new AdminException(
          Reason.INTEGRITY,
          "%s is damaged (%s), so this backup could not be restored: keep the earlier one"
              .formatted(damage.file(), damage.reason()));
    }
    if ((node.part() instanceof NodeConfig.CoordinatorPart coordinator
            && coordinator.database().isPresent())
        || (node.part() instanceof NodeConfig.ServicePart service
            && service.database().isPresent())) {
      listener.progress(
          "the shared database of " + party.name() + " is not in this backup: use pg_dump");
    }
    return PartyContent.of(conf, node);
  }

  private static Custody.Copy copy(Ring ring, String party, String id) {
    Custody.Copy copy =
        ring.policy().custody().copiesOf(party).stream()
            .filter(one -> id.isEmpty() || one.id().equals(id))
            .reduce((earlier, later) -> HotStandbys.isHot(later) ? earlier : later)
            .orElseThrow(() ->
                new AdminException(
                    Reason.REFUSED,
                    "record %d, the latest that %s has, lists no such copy of it: run 'countersign backup %s' where a requester is"
                        .formatted(ring.sequence(), party, party)));
    CopyState view = CopyState.of(ring, copy);
    if (!view.current()) {
      throw new AdminException(
          Reason.REFUSED,
          "copy %s is stale, because %s: run 'countersign backup %s' where a requester is"
              .formatted(copy.id(), view.reason(), party));
    }
    if (view.renews() && !view.restorable()) {
      throw new AdminException(
          Reason.REFUSED,
          "copy %s is %s: run 'countersign backup %s --renew --custodians NAMES' where a requester is"
              .formatted(copy.id(), view.byCards().text(), party));
    }
    return copy;
  }

  /** Delivers the receipts of the files, each of which was read back, and says how to keep them. */
  void finish(List<Sealed> sealed) throws IOException, InterruptedException {
    if (!receipts.isEmpty()) {
      Optional<Ring> latest = KnownRing.offline(folder);
      new ReceiptExchange(folder, latest.isPresent() ? latest.get() : ring(sealed.get(0).party()))
          .deliver(receipts, listener);
      receipts.clear();
    }
    sealed.stream()
        .findFirst()
        .ifPresent(one ->
            listener.progress(
                "keep backups away from this machine, and their fingerprints apart from them; the ring's is "
                    + one.fingerprint()));
  }
}
