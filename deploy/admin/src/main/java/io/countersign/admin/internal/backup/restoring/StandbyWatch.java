package io.countersign.admin.internal.backup.restoring;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.backup.Copies;
import io.countersign.admin.internal.backup.ReceiptExchange;
import io.countersign.admin.internal.backup.StandbyReport;
import io.countersign.admin.internal.backup.Ticket;
import io.countersign.admin.internal.backup.format.BackupFile;
import io.countersign.admin.internal.backup.format.BackupHeader;
import io.countersign.admin.internal.backup.verifying.VerifiedBackup;
import io.countersign.admin.internal.changes.party.FirstToken;
import io.countersign.admin.internal.hosts.survey.SeenTokens;
import io.countersign.admin.internal.session.LiveRing;
import io.countersign.admin.internal.session.Session;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.cures.Cures;
import io.countersign.client.internal.Deadline;
import io.countersign.client.internal.StagedFile;
import io.countersign.client.internal.Ticker;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.ProcessLock;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.engine.internal.token.TokenException;
import io.countersign.protocol.engine.internal.token.TokenProblem;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.custody.HotStandbys;
import io.countersign.protocol.evidence.internal.custody.RenewingBackups;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Runs on a hot standby, a machine that takes over if its device fails. It verifies each new backup
 * of the device with the standby's card, and keeps the last good one, since the source may be lost
 * with the device. Once the coordinator has reported the device down for long enough, it restores
 * that file.
 */
public final class StandbyWatch {
  private static final Duration POLL = Duration.ofSeconds(1);
  private static final Duration RETRY = Duration.ofSeconds(10);

  private static final Duration CONFIRM = Duration.ofMinutes(1);
  private static final Duration TOKEN_CHECK = Duration.ofMinutes(5);

  /** Delivers a receipt for the kept file, and returns any failure. */
  interface Confirmation {
    Optional<String> send(ReceiptExchange receipts, BackupFile file) throws InterruptedException;
  }

  /** Restores the device from a file. */
  interface Takeover {
    Restore.Result from(Path file, boolean replace) throws IOException, InterruptedException;
  }

  private final Restore restore;
  private final Function<RingFolder, LiveRing> connect;
  private final Takeover takeover;
  private final Confirmation confirmation;
  private final Ticker ticker;
  private final RingFolder folder;
  private final Path source;
  private final Path kept;
  private final Duration downtime;

  private List<Long> seen = List.of();
  private Optional<Deadline> retry = Optional.empty();
  private Optional<Deadline> confirmed = Optional.empty();
  private String sourceProblem = "";
  private String keptProblem = "";
  private String tokenProblem = "";
  private String plainProblem = "";
  private Deadline tokenCheck;
  private Optional<Deadline> compared = Optional.empty();
  private final Set<String> warned = new TreeSet<>();

  /**
   * @param downtime how long the device must be down without a break
   */
  public StandbyWatch(Restore restore, Path source, Duration downtime) {
    this(
        restore,
        source,
        downtime,
        folder -> LiveRing.of(Session.uncached(folder, Listener.SILENT)),
        (file, replace) -> restore.parties(List.of(file), replace),
        ReceiptExchange::confirmStandby,
        Ticker.SYSTEM);
  }

  StandbyWatch(
      Restore restore,
      Path source,
      Duration downtime,
      Function<RingFolder, LiveRing> connect,
      Takeover takeover,
      Confirmation confirmation,
      Ticker ticker) {
    this.confirmation = confirmation;
    this.connect = connect;
    this.takeover = takeover;
    this.ticker = ticker;
    this.tokenCheck = ticker.after(TOKEN_CHECK);
    this.restore = restore;
    this.folder = RingFolder.of(restore.home(), restore.ring());
    this.source = source;
    this.kept = StandbyReport.directory(folder).resolve(source.getFileName() + ".kept");
    this.downtime = downtime;
  }

  /** Stands by until the device is down, and then restores it. */
  public Restore.Result takeOver(boolean replace) throws IOException, InterruptedException {
    if (!folder.hasRequester()) {
      throw new AdminException(
          Reason.LOCAL,
          "a hot standby asks the coordinator about its device: first add a requester on this machine, see docs/operate/backups.md");
    }
    BackupHeader header = BackupFile.read(Files.exists(kept) ? kept : source).header();
    if (!header.copy().startsWith(HotStandbys.ID_PREFIX)) {
      throw new AdminException(
          Reason.LOCAL,
          source
              + " is not a hot standby's file: make one with 'countersign backup NAME --standby FILE --hot'");
    }
    if (Ticket.in(folder.node(header.party()).path())
        .filter(one -> one.copy().equals(header.copy()))
        .isPresent()) {
      return restoreFrom(Files.exists(kept) ? kept : source, /* replace= */ false);
    }
    try (LiveRing live = connect.apply(folder)) {
      live.refresh();
      requireListed(live.ring(), header);
      Optional<AdminException> loss = lossOfToken(live);
      if (loss.isPresent()) {
        throw loss.get();
      }
      if (Files.exists(kept)) {
        // A wrong card must show now, and not at the takeover.
        restore.cards().pieces(List.of(BackupFile.read(kept)));
      } else {
        receive(header);
      }
      if (!restore.cards().isEmpty()) {
        restore.requireNoLoss(live.ring(), BackupFile.read(kept));
      }
      if (restore.token().isPresent()) {
        // A wrong token or PIN must show now too.
        restore.token().get().prove(header.party(), /* generate= */ true);
      }
      StandbyReport report = StandbyReport.watch(folder, header.copy());
      try (ProcessLock held = report.begin()) {
        Objects.requireNonNull(held);
        while (true) {
          awaitLoss(live, BackupFile.read(kept).header(), report);
          restore.listener().progress(header.party() + " is down: taking over");
          try {
            return restoreFrom(kept, replace);
          } catch (TokenException e) {
            awaitToken(e);
          }
        }
      }
    }
  }

  /** Returns the refusal of a takeover that would write plain files in a ring that uses HSMs. */
  private Optional<AdminException> lossOfToken(LiveRing live) throws InterruptedException {
    return restore.isPlainByDefault() && !new SeenTokens(folder).with(live.deviceTokens()).isEmpty()
        ? Optional.of(FirstToken.missing("this ring uses tokens"))
        : Optional.empty();
  }

  /**
   * Says once which protections a takeover would lose, or that it cannot succeed. It looks again
   * now and then, since the ring may get them later.
   */
  private void warnOfLosses(LiveRing live, String device) throws InterruptedException {
    if (!compared.map(Deadline::hasPassed).orElse(true)) {
      return;
    }
    plainProblem = lossOfToken(live).map(AdminException::getMessage).orElse("");
    List<String> warnings = new ArrayList<>();
    if (RenewingBackups.of(live.ring(), device).isPresent()) {
      warnings.add(
          "WARNING: a takeover does not resume the renewal of the backup of %s: give this machine access to the store now, and run '%s' here afterwards"
              .formatted(
                  device,
                  Cures.at(
                          live.ring(),
                          device,
                          Step.run("backup", "seal", "--follow", "--via", "COMMAND"))
                      .line()));
    }
    Ring.KeySet admin = live.ring().swa();
    if (admin.record().devices().stream()
            .filter(one -> !one.name().equals(device) && !live.ring().revokes(one.name()))
            .count()
        < admin.record().threshold()) {
      warnings.add(
          "WARNING: without %s, too few devices are left to sign the record of a takeover: add one with 'countersign device add', or use a cold standby"
              .formatted(device));
    }
    warnings.stream().filter(warned::add).forEach(restore.listener()::progress);
    compared = Optional.of(ticker.after(TOKEN_CHECK));
  }

  /** Checks the standby's HSM now and then, so that a loss is known before a takeover. */
  private void checkToken(String device) throws IOException {
    if (restore.token().isPresent() && tokenCheck.hasPassed()) {
      try {
        restore.token().get().prove(device, /* generate= */ false);
        tokenProblem = "";
        tokenCheck = ticker.after(TOKEN_CHECK);
      } catch (TokenException e) {
        awaitToken(e);
      }
    }
  }

  /** Holds back the takeover. A refused PIN ends the watch, because the HSM counts each try. */
  private void awaitToken(TokenException failure) throws TokenException {
    if (failure.problem() == TokenProblem.WRONG_PIN || restore.token().isEmpty()) {
      throw failure;
    }
    tokenProblem = "it cannot take over without its token: " + failure.getMessage();
    tokenCheck = ticker.after(RETRY);
  }

  private Restore.Result restoreFrom(Path file, boolean replace)
      throws IOException, InterruptedException {
    Restore.Result result = takeover.from(file, replace);
    Files.deleteIfExists(kept);
    return result;
  }

  private void awaitLoss(LiveRing live, BackupHeader first, StandbyReport report)
      throws IOException, InterruptedException {
    BackupHeader header = first;
    Optional<Deadline> due = Optional.empty();
    while (true) {
      checkToken(first.party());
      boolean down = false;
      String unreachable = "";
      try {
        live.fetch();
        warnOfLosses(live, first.party());
        down =
            live.status().devices().stream()
                .anyMatch(one -> one.name().equals(first.party()) && one.state().equals("down"));
      } catch (ApiException e) {
        unreachable = "it cannot take over without a coordinator: " + e.getMessage();
      }
      requireListed(live.ring(), header);
      header = update(live.ring(), header);
      String overdue =
          StandbyReport.isOverdue(header.time())
              ? "its last file is of %s: check 'countersign backup seal --follow' on the device's machine"
                  .formatted(header.time())
              : "";
      Optional<String> problem =
          Stream.of(unreachable, plainProblem, tokenProblem, keptProblem, sourceProblem, overdue)
              .filter(one -> !one.isEmpty())
              .findFirst();
      if (problem.isEmpty() && confirmed.map(Deadline::hasPassed).orElse(true)) {
        confirm(live.ring());
      }
      report.write(problem.orElse(""), restore.listener());
      due = down ? due.or(() -> Optional.of(ticker.after(downtime))) : Optional.empty();
      if (keptProblem.isEmpty()
          && tokenProblem.isEmpty()
          && plainProblem.isEmpty()
          && due.filter(Deadline::hasPassed).isPresent()) {
        return;
      }
      ticker.sleep(POLL);
    }
  }

  private void confirm(Ring ring) throws IOException, InterruptedException {
    confirmed = Optional.of(ticker.after(CONFIRM));
    confirmation
        .send(new ReceiptExchange(folder, ring), BackupFile.read(kept))
        .ifPresent(why ->
            restore
                .listener()
                .progress(
                    "no coordinator took the receipt, so monitoring will call this standby stale: "
                        + why));
  }

  private void requireListed(Ring ring, BackupHeader header) throws IOException {
    if (ring.revokes(header.party()) || ring.policy().custody().copy(header.copy()).isEmpty()) {
      Files.deleteIfExists(kept);
      throw new AdminException(
          Reason.REFUSED,
          "record %d revokes %s or does not list this hot standby, so no copy is kept here: see 'countersign backup list'"
              .formatted(ring.sequence(), header.party()));
    }
  }

  /** Looks at the files if the source or the record has changed, and returns the kept header. */
  private BackupHeader update(Ring ring, BackupHeader last)
      throws IOException, InterruptedException {
    List<Long> now =
        List.of(ring.sequence(), source.toFile().lastModified(), source.toFile().length());
    if (now.equals(seen) && retry.filter(Deadline::hasPassed).isEmpty()) {
      return last;
    }
    seen = now;
    retry = Optional.empty();
    sourceProblem = "";
    keptProblem = "";
    try {
      receive(last);
    } catch (AdminException | IOException e) {
      sourceProblem = "%s was not taken: %s".formatted(source, Causes.of(e));
      // The device may never write another file. A refusal is final, and a card counts wrong PINs.
      if (e instanceof IOException) {
        retry = Optional.of(ticker.after(RETRY));
      }
    }
    BackupFile file = BackupFile.read(kept);
    try {
      Copies.requireRestorable(ring, file, restore.trust().partial());
    } catch (AdminException e) {
      keptProblem = String.valueOf(e.getMessage());
    }
    return file.header();
  }

  private void receive(BackupHeader last) throws IOException, InterruptedException {
    PrivateFiles.folder(StandbyReport.directory(folder));
    try (StagedFile staged = StagedFile.beside(kept)) {
      staged.keepPrivate();
      try (OutputStream out = Files.newOutputStream(staged.path())) {
        Files.copy(source, out);
      }
      BackupHeader next = BackupFile.read(staged.path()).header();
      if (next.equals(last) && Files.exists(kept)) {
        return;
      }
      if (!next.copy().equals(last.copy())
          || Comparator.comparingLong(BackupHeader::record)
                  .thenComparingLong(BackupHeader::created)
                  .compare(next, last)
              < 0) {
        throw new AdminException(
            Reason.REFUSED,
            "it is of another copy, or older than the last file: check what writes it");
      }
      VerifiedBackup.of(
          restore.home(),
          restore.ring(),
          restore.trust(),
          List.of(staged.path()),
          restore.cards(),
          Listener.SILENT);
      staged.replace();
      if (next.record() > last.record()) {
        restore
            .listener()
            .progress("proved the copy of %s at record %d".formatted(next.party(), next.record()));
      }
    }
  }
}
