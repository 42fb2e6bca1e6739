package io.countersign.admin.internal.backup;

import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.protocol.engine.internal.token.TokenProblem;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.custody.HotStandbys;
import io.countersign.protocol.evidence.internal.custody.RenewingBackups;
import io.countersign.protocol.internal.backup.CopyReceipts;
import io.countersign.protocol.internal.backup.CopyState;
import io.countersign.protocol.internal.backup.RenewalReport;
import io.countersign.protocol.internal.node.DeviceToken;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Warns an administrator before two changes that cannot be undone: a resharing, which gives devices
 * new key shares and so makes their backups stale, and removing ("forgetting") a backup from the
 * ring's configuration record. Either can lose a device's shares if its HSM or its backups are
 * failing. Only the running ring reports such failures, so the record alone cannot show them.
 *
 * @param receipts the signed statements that the backups' files exist
 * @param tokens the state of each device's HSM (its PKCS#11 token)
 */
public record IrreversibleSteps(Ring ring, CopyReceipts receipts, List<DeviceToken> tokens) {
  /** Asks the ring for its present state. */
  public static IrreversibleSteps of(RingUpdater updater) throws InterruptedException {
    var api = updater.session().api();
    Ring ring = updater.ring();
    return new IrreversibleSteps(
        ring,
        ring.policy().custody().copies().isEmpty()
            ? CopyReceipts.NONE
            : new ReceiptExchange(updater.folder(), ring).read(api),
        api.signs().deviceTokens());
  }

  /**
   * Returns the warnings for the devices that a change gives new shares.
   *
   * @param after the record's backups and resharing orders after the change
   */
  public List<String> resharing(Custody after) {
    List<String> devices =
        after.reshares().stream()
            .filter(order -> !ring.policy().custody().reshares().contains(order))
            .flatMap(order -> order.devices().stream())
            .map(Custody.Holder::device)
            .distinct()
            .toList();
    List<String> hsmFailing = devices.stream().filter(this::hsmFails).toList();
    List<String> backupFailing = devices.stream().filter(this::renewalFails).toList();
    List<String> warnings = new ArrayList<>();
    if (!hsmFailing.isEmpty()) {
      warnings.add(
          "WARNING: the token fails at %s, so no new share can be stored there, and the backups from there become stale."
              .formatted(String.join(", ", hsmFailing)));
    }
    if (!backupFailing.isEmpty()) {
      warnings.add(
          "WARNING: the renewing backup of %s is not known to reach its store. The stored files become stale, and new shares may exist on their own hosts alone."
              .formatted(String.join(", ", backupFailing)));
    }
    if (!warnings.isEmpty()) {
      warnings.add(
          "This cannot be undone. Unless shares were stolen, first do what 'countersign status' says.");
    }
    return warnings;
  }

  /**
   * Returns the warnings for removing backups from the record.
   *
   * @param ids the backups to remove
   * @param withHsm the devices that have or had an HSM
   */
  List<String> forgetting(List<String> ids, Set<String> withHsm) {
    List<String> parties =
        ids.stream()
            .flatMap(id -> ring.policy().custody().copy(id).stream())
            .map(Custody.Copy::party)
            .distinct()
            .toList();
    List<String> notes = new ArrayList<>();
    if (!parties.isEmpty()) {
      notes.add("This cannot be undone: the ring refuses the files of a forgotten copy.");
    }
    for (String party : parties) {
      if (withHsm.contains(party) && !ring.revokes(party) && !hasOtherBackup(party, ids)) {
        notes.add(
            hsmFails(party)
                ? "WARNING: the token of %s fails, and it has no other confirmed backup, so its next restart may lose its shares for good. First do what 'countersign status' says."
                    .formatted(party)
                : "WARNING: %1$s has no other confirmed backup, so its shares would be lost with its token. Make one with 'countersign backup %1$s --custodians NAMES'."
                    .formatted(party));
      }
    }
    return notes;
  }

  /**
   * Returns true if a party still has a confirmed, restorable backup. A hot standby does not count.
   */
  private boolean hasOtherBackup(String party, List<String> forgotten) {
    return ring.policy().custody().copiesOf(party).stream()
        .filter(copy -> !forgotten.contains(copy.id()) && !HotStandbys.isHot(copy))
        .anyMatch(copy -> receipts.judge(ring, CopyState.of(ring, copy)).restorable());
  }

  private boolean hsmFails(String device) {
    return tokens.stream()
        .filter(token -> token.device().equals(device))
        .flatMap(token -> token.problem().stream())
        .anyMatch(problem -> problem != TokenProblem.SLOW);
  }

  /**
   * Returns true if a device's automatically renewed backup is damaged or does not reach its store.
   * A host that reports nothing shows only as a missing receipt.
   */
  private boolean renewalFails(String device) {
    RenewalReport report = receipts.report(ring, device);
    return report.storeFails()
        || report.has(RenewalReport.Condition.DAMAGED)
        || RenewingBackups.of(ring, device)
            .filter(copy -> receipts.current(ring, copy).isEmpty())
            .isPresent();
  }
}
