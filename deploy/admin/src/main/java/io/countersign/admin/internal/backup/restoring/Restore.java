package io.countersign.admin.internal.backup.restoring;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.backup.BackupTrust;
import io.countersign.admin.internal.backup.Copies;
import io.countersign.admin.internal.backup.KnownRing;
import io.countersign.admin.internal.backup.Ticket;
import io.countersign.admin.internal.backup.content.FormerProtection;
import io.countersign.admin.internal.backup.content.PartyDirectories;
import io.countersign.admin.internal.backup.custodians.CustodianCards;
import io.countersign.admin.internal.backup.custodians.CustodianRequest;
import io.countersign.admin.internal.backup.custodians.PieceExchange;
import io.countersign.admin.internal.backup.format.BackupFile;
import io.countersign.admin.internal.backup.format.BackupHeader;
import io.countersign.admin.internal.backup.format.KeyPieces;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.hosts.RingHome;
import io.countersign.deploy.guard.SoftwareHash;
import io.countersign.deploy.local.ProcessLock;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.engine.internal.token.TokenChoice;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Software;
import io.countersign.protocol.evidence.internal.custody.RenewingBackups;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Restores parties on this machine from their backups, for {@code backup restore}. It refuses what
 * cannot succeed before any custodian is asked for their piece of a backup's key.
 *
 * @param answers the files with which absent custodians answered the request
 * @param token the HSM for the secrets of restored devices and approvers' nodes
 * @param acceptsPlain true to write plain files even for a node that had more protection
 */
public record Restore(
    Path home,
    String ring,
    BackupTrust trust,
    CustodianCards cards,
    List<Path> answers,
    Listener listener,
    Optional<TokenChoice> token,
    boolean acceptsPlain) {

  /** The state in which a restore ends. */
  public sealed interface Result {}

  /** The request that custodians must answer, since there were neither cards nor answers. */
  public record NeedsPieces(PieceExchange.Request request) implements Result {}

  /**
   * The parties that are in place, for a {@link RestoreRecord} to list.
   *
   * @param storeFails true if that record should refresh no key, since no new backup could be
   *     stored
   */
  public record Restored(List<Ticket> tickets, boolean storeFails) implements Result {}

  /** A service's store, with the fingerprint of the backup that it came from. */
  public record StoreWritten(Path directory, String fingerprint) implements Result {}

  private interface Step {
    Result run(KnownRing known, List<BackupFile> files, PieceExchange exchange)
        throws IOException, InterruptedException;
  }

  /**
   * Brings parties back from their backups.
   *
   * @param replace true to move an existing directory aside
   */
  public Result parties(List<Path> backups, boolean replace)
      throws IOException, InterruptedException {
    return locked(
        backups,
        /* formerKeys= */ false,
        (known, files, exchange) ->
            restoreMissing(known, files, exchange, replace, Optional.empty()));
  }

  /**
   * As {@link #parties}, with each node's best renewed file. It stops the nodes that it replaces.
   */
  public Result nodes(BackupSource source, boolean replace)
      throws IOException, InterruptedException {
    try (ProcessLock held = lock()) {
      Objects.requireNonNull(held);
      Restorer.deleteStaged(folder());
      List<BackupFile> files = BackupFile.read(new BackupChoice(this, source).files());
      KnownRing known = KnownRing.of(home, ring, trust, files, /* formerKeys= */ false, listener);
      return restoreMissing(
          known, files, new PieceExchange(folder().restoring()), replace, Optional.of(source));
    }
  }

  private RingFolder folder() {
    return RingFolder.of(home, ring);
  }

  private ProcessLock lock() throws IOException, InterruptedException {
    return ProcessLock.acquire(
        PieceExchange.workspace(RingHome.requireOwn(home), ring).resolve("lock"),
        () -> listener.progress("waiting for another restore"));
  }

  /**
   * Writes only a service's store to a new directory, even if the service was replaced or revoked.
   */
  public Result store(List<Path> backups, Path target) throws IOException, InterruptedException {
    return locked(
        backups,
        /* formerKeys= */ true,
        (known, files, exchange) -> {
          StoreRescue.require(known.ring(), files, target);
          if (cards.isEmpty() && answers.isEmpty()) {
            return new NeedsPieces(exchange.request(files));
          }
          StoreRescue.extract(files.get(0), keys(files, exchange).get(0), target);
          exchange.end();
          return new StoreWritten(target, files.get(0).fingerprint());
        });
  }

  /**
   * Returns the files without the earlier ones of a renewing backup. A host that is lost during a
   * renewal leaves two in its store.
   */
  public static List<BackupFile> withoutPredecessors(List<BackupFile> files, Listener listener) {
    List<BackupFile> newest = new ArrayList<>();
    for (BackupFile file : files) {
      if (files.stream().anyMatch(other -> renews(other.header(), file.header()))) {
        listener.progress(
            file.path() + " is left out, because a later file renews it; name it alone to take it");
      } else {
        newest.add(file);
      }
    }
    return newest;
  }

  private static boolean renews(BackupHeader later, BackupHeader earlier) {
    return later.party().equals(earlier.party())
        && later.copy().startsWith(RenewingBackups.ID_PREFIX)
        && earlier.copy().startsWith(RenewingBackups.ID_PREFIX)
        && (later.record() == earlier.record()
            ? later.created() > earlier.created()
            : later.record() > earlier.record());
  }

  /** Verifies the backups, and runs a step while no other restore of the ring runs. */
  private Result locked(List<Path> backups, boolean formerKeys, Step step)
      throws IOException, InterruptedException {
    if (backups.isEmpty()) {
      throw new AdminException(Reason.LOCAL, "name the backups to restore");
    }
    List<BackupFile> given = BackupFile.read(backups);
    KnownRing known = KnownRing.of(home, ring, trust, given, formerKeys, listener);
    List<BackupFile> files = withoutPredecessors(given, listener);
    if (names(files).stream().distinct().count() < files.size()) {
      throw new AdminException(
          Reason.LOCAL, "two of the backups are of the same member: name only its newest");
    }
    try (ProcessLock held = lock()) {
      Objects.requireNonNull(held);
      Restorer.deleteStaged(folder());
      return step.run(known, files, new PieceExchange(folder().restoring()));
    }
  }

  /**
   * @param source present if the files were chosen for the operator
   */
  private Result restoreMissing(
      KnownRing known,
      List<BackupFile> files,
      PieceExchange exchange,
      boolean replace,
      Optional<BackupSource> source)
      throws IOException, InterruptedException {
    Software allowed = known.ring().software();
    if (!allowed.builds().isEmpty()) {
      otherBuild(allowed, SoftwareHash.ofThisProcess().hex()).ifPresent(listener::progress);
    }
    List<Ticket> tickets = new ArrayList<>();
    Restorer restorer = new Restorer(home, known, listener, token);
    ReplacedNodes replaced = new ReplacedNodes(folder(), known.ring(), replace, source.isPresent());
    boolean onlyLost = source.isPresent() && !replace && !files.stream().allMatch(replaced::isHere);
    List<BackupFile> missing = new ArrayList<>();
    for (BackupFile file : files) {
      Optional<Ticket> done = restorer.done(file, replace);
      if (done.isPresent()) {
        listener.progress(
            file.header().party()
                + " was restored from this copy before; --replace restores it again");
        tickets.add(done.get());
      } else if (onlyLost && replaced.isHere(file)) {
        listener.progress(file.header().party() + " is still here, and stays as it is");
      } else {
        Copies.requireRestorable(known.ring(), file, trust.partial());
        replaced.requireReplaceable(file);
        requireNoLoss(known.ring(), file, Optional.empty());
        missing.add(file);
      }
    }
    RestoredRenewal renewal =
        RestoredRenewal.of(folder(), known.ring(), names(files), source.flatMap(BackupSource::via));
    renewal.loss().ifPresent(listener::progress);
    if (!missing.isEmpty()) {
      Originals.requireGone(
          folder(), known.ring(), names(missing), replaced.running(missing), listener);
      if (cards.isEmpty() && answers.isEmpty()) {
        missing.forEach(file ->
            plainNotice(known.ring(), file, Optional.empty()).ifPresent(listener::progress));
        return new NeedsPieces(exchange.request(missing));
      }
    }
    boolean storeFails = renewal.storeFails(listener);
    if (!missing.isEmpty()) {
      tickets.addAll(restore(missing, restorer, exchange, replaced, source.isPresent()));
    }
    exchange.end();
    BackupChoice.forget(folder());
    renewal.resume(listener);
    return new Restored(tickets, storeFails);
  }

  /** Returns true if the operator has neither named a token nor accepted plain files. */
  boolean isPlainByDefault() {
    return token.isEmpty() && !acceptsPlain;
  }

  private void requireNoLoss(Ring known, BackupFile file, Optional<FormerProtection> sealed) {
    if (isPlainByDefault()) {
      FormerProtection.requireNone(
          folder(), PartyDirectories.requireEligible(known, file.header().party()), sealed);
    }
  }

  /** Opens a backup in memory, and refuses it now if its restore would lose a protection. */
  void requireNoLoss(Ring known, BackupFile file) throws IOException {
    if (isPlainByDefault()) {
      for (KeyPieces pieces : cards.pieces(List.of(file)).values()) {
        byte[] key = pieces.key();
        try {
          requireNoLoss(known, file, RestorePreview.of(folder(), known, file, key).protection());
        } finally {
          Arrays.fill(key, (byte) 0);
        }
      }
    }
  }

  private Optional<String> plainNotice(
      Ring known, BackupFile file, Optional<FormerProtection> sealed) {
    return isPlainByDefault()
        ? FormerProtection.noticeIfUnknown(
            PartyDirectories.requireEligible(known, file.header().party()), sealed)
        : Optional.empty();
  }

  /** Returns a warning if the ring does not allow the build with the hash {@code own}. */
  static Optional<String> otherBuild(Software allowed, String own) {
    return allowed
        .current()
        .filter(current -> allowed.excludes(own))
        .map(current ->
            "WARNING: the ring does not allow this machine's build, so a device would not sign with it. Before you start the nodes, install the release for which 'countersign node software' prints "
                + current.hash());
  }

  private static List<String> names(List<BackupFile> files) {
    return files.stream().map(file -> file.header().party()).toList();
  }

  private List<byte[]> keys(List<BackupFile> files, PieceExchange exchange) throws IOException {
    Map<BackupFile, KeyPieces> pieces = cards.pieces(files);
    for (Path answer : answers) {
      exchange.add(answer, pieces.values());
    }
    List<byte[]> keys = new ArrayList<>();
    for (KeyPieces some : pieces.values()) {
      keys.add(some.key());
    }
    return keys;
  }

  /** Restores all parties, or none if a key is incomplete. It asks before it writes a secret. */
  private List<Ticket> restore(
      List<BackupFile> files,
      Restorer restorer,
      PieceExchange exchange,
      ReplacedNodes replaced,
      boolean chosen)
      throws IOException {
    List<byte[]> keys = keys(files, exchange);
    try {
      List<RestorePreview> opened = new ArrayList<>();
      for (BackupFile file : files) {
        RestorePreview backup =
            RestorePreview.of(folder(), replaced.ring(), file, keys.get(opened.size()));
        if (backup.damage().isPresent()
            && (replaced.isHere(file) || (chosen && !trust.partial()))) {
          listener.progress(backup.damage().get());
          throw new AdminException(
              Reason.INTEGRITY,
              "the backup of %s is damaged or forged, so nothing was changed: name an earlier file, or give this one's time as --before"
                  .formatted(file.header().party()));
        }
        requireNoLoss(replaced.ring(), file, backup.protection());
        opened.add(backup);
      }
      confirm(consequences(opened, replaced));
      return restorer.restore(opened, replaced, this::confirm);
    } finally {
      keys.forEach(key -> Arrays.fill(key, (byte) 0));
    }
  }

  private List<String> consequences(List<RestorePreview> opened, ReplacedNodes replaced)
      throws IOException {
    List<String> lines = new ArrayList<>();
    for (RestorePreview backup : opened) {
      lines.add(
          "This restores %s, whose fingerprint is %s."
              .formatted(backup.file().header().describe(), backup.file().fingerprint()));
    }
    lines.add("What the member did after that is lost from its log. No other copy of it may run.");
    for (RestorePreview backup : opened) {
      lines.addAll(replaced.consequences(backup.file()));
      backup.damage().ifPresent(why -> lines.add("WARNING: " + why));
      backup.doubt().ifPresent(why -> lines.add("WARNING: " + why));
      plainNotice(replaced.ring(), backup.file(), backup.protection()).ifPresent(lines::add);
    }
    return lines;
  }

  private void confirm(List<String> lines) {
    if (!lines.isEmpty() && !listener.confirm(lines)) {
      throw new AdminException(Reason.LOCAL, RingUpdater.NOT_CONFIRMED);
    }
  }

  /** Reads a request for a custodian, and reports what answering it would open. */
  public static CustodianRequest reviewRequest(Path home, Path file, Listener listener)
      throws IOException, InterruptedException {
    CustodianRequest request = PieceExchange.readRequest(file);
    List<BackupHeader> headers = request.headers();
    if (headers.isEmpty()) {
      throw new AdminException(Reason.INTEGRITY, file + " names no backup: get the file again");
    }
    for (BackupHeader header : headers) {
      listener.progress("This opens " + header.describe() + ".");
      KnownRing.local(home, header, listener)
          .ifPresentOrElse(
              ring ->
                  Copies.requireRestorable(ring, header)
                      .ifPresent(
                          why -> listener.progress("Warning: " + why + ". Ask why it is needed.")),
              () ->
                  listener.progress(
                      "This machine has no records of that ring, so it cannot tell whether the copy is stale or its member revoked."));
    }
    request.consequences().forEach(listener::progress);
    return request;
  }

  /** Returns the tickets of this machine's restored parties, of which there must be one. */
  public static List<Ticket> tickets(RingFolder folder) throws IOException {
    List<Ticket> tickets = new ArrayList<>();
    for (Path party : PartyDirectories.all(folder)) {
      Ticket.in(party).ifPresent(tickets::add);
    }
    if (tickets.isEmpty()) {
      throw new AdminException(
          Reason.LOCAL,
          "nothing was restored on this machine: give the ticket that 'countersign backup restore' printed");
    }
    return tickets;
  }
}
