package io.countersign.admin.internal.changes.device;

import io.countersign.admin.AdminException;
import io.countersign.admin.internal.backup.IrreversibleSteps;
import io.countersign.admin.internal.backup.ReceiptExchange;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.assessment.internal.NotableRequests;
import io.countersign.assessment.internal.SignsOfLife;
import io.countersign.assessment.internal.facts.Facts;
import io.countersign.assessment.internal.facts.RingKind;
import io.countersign.assessment.internal.facts.SavedShares;
import io.countersign.assessment.internal.findings.ProtectionFindings;
import io.countersign.coordinator.LocksView;
import io.countersign.coordinator.internal.status.PolicyDetails;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.custody.HotStandbys;
import io.countersign.protocol.internal.record.SafeDefaults;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks an {@link Order}, a change of the signing devices or of their key shares, before anybody
 * is asked to approve it. It refuses an order that would needlessly lose a key, and otherwise
 * prints what the order cannot undo or leaves unprotected. These notes ask for no confirmation, so
 * scripts need no further option.
 */
final class OrderCheck {
  private OrderCheck() {}

  /**
   * Refuses an order that would lose a key while a device's HSM is failing, and otherwise prints
   * the notes.
   */
  static void run(RingUpdater updater, Order order) throws InterruptedException {
    if (order.change().changesNothing()) {
      return;
    }
    Ring ring = updater.ring();
    Configuration after;
    try {
      after = SafeDefaults.survivable(order.change(), ring, Clock.systemUTC().instant());
    } catch (EvidenceException invalid) {
      return; // The updater refuses it, with the reason.
    }
    LaptopSwap.requireFullMeeting(ring, after, updater.session().api());
    SignsOfLife signs = updater.session().api().signs();
    if (signs.deviceTokens().stream().anyMatch(token -> token.problem().isPresent())) {
      Optional<String> objection = new SavedShares(facts(updater, signs)).objection(after);
      if (objection.isPresent()) {
        throw new AdminException(
            AdminException.Reason.CANNOT_SUCCEED,
            "nothing was changed: "
                + objection.get()
                + ". Keep the devices running, and first bring back their tokens or restore their backups, as 'countersign status' says. A stolen device can still be revoked with 'countersign member revoke'");
      }
    }
    notes(ring, after).forEach(updater::progress);
    IrreversibleSteps.of(updater).resharing(after.policy().custody()).forEach(updater::progress);
  }

  private static Facts facts(RingUpdater updater, SignsOfLife signs) throws InterruptedException {
    var api = updater.session().api();
    Ring ring = updater.ring();
    LocksView locks = PolicyDetails.exist(ring) ? api.locks() : new LocksView(List.of());
    var reports =
        new Facts.Reports(
            api.status(),
            locks,
            List.of(),
            List.of(),
            "",
            Optional.of(signs),
            List.of(),
            Map.of(),
            NotableRequests.NONE);
    return new Facts(ring, Clock.systemUTC().instant(), Optional.of(reports), List.of())
        .with(new ReceiptExchange(updater.folder(), ring).read(api));
  }

  /** Returns the warnings about new nodes that lack a backup, and about revoked devices. */
  static List<String> notes(Ring ring, Configuration after) {
    List<String> notes = new ArrayList<>();
    List<String> withoutBackup = new ArrayList<>();
    for (var party : after.record().parties()) {
      String name = party.name();
      Role role = Role.ofLabel(party.role());
      if (ring.party(name).isEmpty()) {
        if (!ProtectionFindings.renewingPeers(ring, role).isEmpty()) {
          withoutBackup.add(name);
        }
      } else if (role == Role.DEVICE
          && !ring.revokes(name)
          && (party.revoked() || after.policy().custody().leaving().contains(name))) {
        notes.add(
            "The revocation of %s cannot be undone: neither its disk nor a backup brings it back."
                .formatted(name));
        if (HotStandbys.of(ring, name).isPresent()) {
          notes.add(
              "WARNING: the hot standby of %s ends with it. Give a successor one with 'countersign backup NAME --standby ENROLMENT --hot'."
                  .formatted(name));
        }
      }
    }
    if (!withoutBackup.isEmpty()) {
      notes.add(
          "WARNING: the ring's renewing backups do not cover new nodes. Afterwards run 'countersign backup %s --renew --custodians NAMES --need 2', and on a new host '%scountersign backup seal --follow --via COMMAND'."
              .formatted(
                  String.join(" ", withoutBackup),
                  RingKind.of(ring).isOnOneMachine() ? "" : "sudo "));
    }
    return notes;
  }
}
