package io.countersign.admin.internal.backup;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.backup.content.PartyDirectories;
import io.countersign.admin.internal.backup.custodians.PieceExchange;
import io.countersign.admin.internal.backup.format.BackupFile;
import io.countersign.admin.internal.changes.ChangeResult;
import io.countersign.admin.internal.changes.ChangeSettings;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.file.Leftovers;
import io.countersign.admin.internal.hosts.survey.SeenTokens;
import io.countersign.admin.internal.session.RecordSync;
import io.countersign.admin.internal.session.Session;
import io.countersign.assessment.internal.facts.RingKind;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.internal.custody.HotStandbys;
import io.countersign.protocol.evidence.internal.custody.RenewingBackups;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.internal.backup.CopyReceipts;
import io.countersign.protocol.internal.backup.CopyState;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Takes, lists and forgets backups. Taking or forgetting one changes the ring's configuration
 * record, which lists every backup that may be restored.
 */
public final class Backups {
  /**
   * The result of taking backups. Both lists are empty until the record is active.
   *
   * @param sealed the files that were written
   * @param elsewhere the parties whose backups must still be sealed on their own machines
   */
  public record Result(ChangeResult change, List<Sealer.Sealed> sealed, List<String> elsewhere) {}

  private Backups() {}

  /**
   * Has a record list the copies, then writes those of this machine's parties. Repeating the call
   * resumes a change that waits for approval.
   *
   * @param output the directory for the files
   */
  public static Result take(
      RingFolder folder,
      ChangeSettings settings,
      Listener listener,
      BackupPlan plan,
      Path output,
      BackupPlan.WordsCheck words)
      throws IOException, InterruptedException {
    Sealer sealer = new Sealer(folder, output, listener);
    try (RingUpdater updater = RingUpdater.open(folder, settings, listener)) {
      List<Custody.Copy> copies = plan.copies(updater.ring(), words);
      updater.requireVersion(Feature.CUSTODY.version());
      if (settings.proposer().isPresent()) {
        Copies.requireNoneForgotten(updater.ring(), RecordSync.texts(updater.session()), copies);
      } else {
        new ReceiptExchange(folder, updater.ring()).withdraw(copies);
      }
      List<Sealer.Sealed> sealed = new ArrayList<>();
      List<String> elsewhere = new ArrayList<>();
      updater.whenActive(() -> seal(updater, sealer, copies, sealed, elsewhere));
      updater
          .laterSteps()
          .neededOnlyIf(
              copies.stream()
                  .filter(copy -> !RenewingBackups.renews(copy))
                  .anyMatch(copy ->
                      PartyDirectories.isHere(
                          folder, PartyDirectories.requireEligible(updater.ring(), copy.party()))));
      ChangeResult change =
          updater.apply(
              ring -> {
                RingChange listed = RingChange.of(ring);
                copies.forEach(copy -> listed.custody(custody -> custody.with(copy)));
                return listed;
              },
              copies.stream()
                  .map(Custody.Copy::party)
                  .distinct()
                  .collect(Collectors.joining(", ", "it lists copies of ", "")));
      return new Result(change, List.copyOf(sealed), List.copyOf(elsewhere));
    }
  }

  private static void seal(
      RingUpdater updater,
      Sealer sealer,
      List<Custody.Copy> copies,
      List<Sealer.Sealed> sealed,
      List<String> elsewhere)
      throws IOException, InterruptedException {
    List<String> renewing =
        copies.stream().filter(RenewingBackups::renews).map(Custody.Copy::party).toList();
    for (Custody.Copy copy : copies) {
      if (RenewingBackups.renews(copy)) {
        continue;
      }
      Ring.Party party = updater.ring().party(copy.party()).orElseThrow();
      if (HotStandbys.isHot(copy)) {
        updater.progress(
            "keep 'countersign backup seal %s --follow' running on the device's machine, and 'countersign backup restore --when-down' on the standby"
                .formatted(party.name()));
      }
      if (PartyDirectories.isHere(updater.folder(), party)) {
        sealer.bringRecords(party, updater.session().keys().records(), updater.ring().sequence());
        sealed.add(sealer.seal(party, copy.id()));
      } else {
        elsewhere.add(copy.party());
        updater.progress(
            "no backup of %s exists yet; on its machine, run: %s --copy %s"
                .formatted(
                    copy.party(),
                    RingKind.of(updater.ring()).isInstalled(copy.party())
                        ? "sudo countersign backup seal " + copy.party()
                        : "countersign backup seal "
                            + copy.party()
                            + " --ring "
                            + updater.ring().name(),
                    copy.id()));
      }
    }
    sealer.finish(sealed);
    if (!renewing.isEmpty()) {
      updater.progress(renewalAdvice(updater.ring(), renewing));
      updater.report("renewing", renewing);
    }
    Copies.nextRefresh(
            updater.ring(),
            copies.stream()
                .filter(copy -> !RenewingBackups.follows(copy))
                .map(Custody.Copy::party)
                .toList())
        .ifPresent(updater::progress);
    updater.report("sealed", sealed);
    updater.report("elsewhere", elsewhere);
  }

  /**
   * Returns the state of each backup in the record, judged also by the receipts and by this
   * machine's service stores and hot standbys.
   */
  public static List<CopyState> list(RingFolder folder, Session session)
      throws IOException, InterruptedException {
    Ring ring = session.ring();
    CopyReceipts receipts = new ReceiptExchange(folder, ring).exchange(session.api());
    List<CopyState> views = new ArrayList<>();
    for (CopyState copy : CopyState.all(ring)) {
      views.add(
          receipts.judge(ring, StandbyReport.judge(folder, ServiceStore.judge(folder, copy))));
    }
    return views;
  }

  /** Returns the name of the ring that a file claims to be of. */
  public static String ringOf(Path file) throws IOException {
    return BackupFile.read(file).header().ring();
  }

  /** Removes copies from the record. */
  public static ChangeResult forget(RingUpdater updater, List<String> ids)
      throws IOException, InterruptedException {
    IrreversibleSteps check = IrreversibleSteps.of(updater);
    check
        .forgetting(ids, new SeenTokens(updater.folder()).with(check.tokens()))
        .forEach(updater::progress);
    return updater.apply(
        ring -> {
          RingChange fewer = RingChange.of(ring);
          ids.forEach(id -> fewer.custody(custody -> custody.withoutCopy(id)));
          return fewer;
        },
        "it lists no copy " + String.join(", ", ids));
  }

  /** Returns the files without the request that an earlier run wrote, and without its answers. */
  public static List<Path> among(List<Path> files, Path request, List<Path> answers)
      throws IOException {
    Set<Path> others = new HashSet<>();
    for (Path answer : answers) {
      others.add(Leftovers.entry(answer));
    }
    if (Files.isRegularFile(request) && Files.isReadable(request)) {
      try (InputStream in = Files.newInputStream(request)) {
        if (PieceExchange.startsWith("recipient")
            .or(PieceExchange.startsWith("proof"))
            .test(Octets.of(in.readNBytes(32)))) {
          others.add(Leftovers.entry(request));
        }
      }
    }
    return Leftovers.without(files, file -> others.contains(Leftovers.entry(file)));
  }

  /** Returns the line that says how to start the renewal of these nodes' backups. */
  public static String renewalAdvice(Ring ring, List<String> nodes) {
    return "on each host of %s that does not renew its backups yet, run: %scountersign backup seal --follow --via 'ssh USER@HOST'"
        .formatted(
            String.join(", ", nodes), RingKind.of(ring).isInstalled(nodes.get(0)) ? "sudo " : "");
  }
}
