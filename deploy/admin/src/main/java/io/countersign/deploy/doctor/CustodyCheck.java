package io.countersign.deploy.doctor;

import io.countersign.coordinator.CustodyView;
import io.countersign.coordinator.LocksView;
import io.countersign.coordinator.StatusView;
import io.countersign.coordinator.internal.status.Margin;
import io.countersign.coordinator.internal.status.OpenShares;
import io.countersign.deploy.doctor.Diagnosis.Verdict;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.internal.backup.CopyState;
import java.util.ArrayList;
import java.util.List;

/** Checks that the keys can sign now, and could after a loss: margins, resharings and backups. */
final class CustodyCheck {
  private CustodyCheck() {}

  static List<Diagnosis> margins(StatusView status, Ring ring) {
    List<Diagnosis> found = new ArrayList<>();
    for (Margin margin : Margin.of(status, ring)) {
      if (margin.spare() < 0) {
        Ring.KeySet key = ring.key(margin.key()).orElseThrow();
        String cure = cure(down(status, key), ring, key);
        found.add(Diagnosis.of("margin", Verdict.AWAY, margin.text() + ": " + cure));
      } else if (!margin.bearsLoss()) {
        String cure = "bring back what is down, or add a device or approver";
        found.add(Diagnosis.of("margin", Verdict.NOTE, margin.text() + ": " + cure));
      }
    }
    return found;
  }

  private static List<String> down(StatusView status, Ring.KeySet key) {
    return status.devices().stream()
        .filter(device -> device.state().equals("down"))
        .map(StatusView.DeviceView::name)
        .filter(device -> key.indexOf(device).isPresent())
        .toList();
  }

  /** Below its threshold a key cannot be reshared, so only a copy replaces a lost device. */
  static String cure(List<String> down, Ring ring, Ring.KeySet key) {
    if (down.isEmpty()) {
      return "'countersign status' shows which devices or approvers are missing";
    }
    List<String> copied =
        ring.policy().custody().copies().stream()
            .filter(copy -> down.contains(copy.party()))
            .filter(copy -> !CopyState.of(ring, copy).state().equals(CopyState.STALE))
            .filter(
                copy ->
                    CopyState.usableKeys(ring, copy).stream()
                        .anyMatch(usable -> usable.name().equals(key.name())))
            .map(Custody.Copy::party)
            .distinct()
            .toList();
    return "start %s; %s"
        .formatted(
            String.join(", ", down),
            copied.isEmpty()
                ? "no listed backup has their shares, so if their directories are lost, see docs/operate/recovery.md"
                : "if a directory is lost, run 'countersign backup restore' with the backup of "
                    + String.join(", ", copied));
  }

  /** Two records of one number can be signed unless any two sets of signers share a device. */
  static List<Diagnosis> forks(Ring ring) {
    KeyRecord admin = ring.key(RingRecord.SWA).orElseThrow().record();
    long devices = admin.devices().stream().filter(one -> !ring.revokes(one.name())).count();
    if (2L * admin.threshold() > devices) {
      return List.of();
    }
    return List.of(
        Diagnosis.of(
            "admin key",
            Verdict.NOTE,
            "needs only %d of %d devices, so a faulty coordinator can have two approved records of one number signed, which splits the ring: run 'countersign key reshare swa --threshold %d'"
                .formatted(admin.threshold(), devices, devices / 2 + 1)));
  }

  /** A device that gave a partial signature for a record signs no other of that number. */
  static List<Diagnosis> promises(List<String> bound, Ring ring) {
    if (bound.isEmpty()) {
      return List.of();
    }
    KeyRecord admin = ring.swa().record();
    long free =
        admin.devices().stream()
            .filter(one -> !ring.revokes(one.name()) && !bound.contains(one.name()))
            .count();
    return List.of(
        Diagnosis.of(
            "record " + (ring.sequence() + 1),
            free < admin.threshold() ? Verdict.AWAY : Verdict.NOTE,
            "was signed by %s and never applied, and they sign no other: run 'countersign ring take --promised'"
                .formatted(String.join(", ", bound).replaceAll("\\p{C}", "?"))));
  }

  static List<Diagnosis> resharings(List<CustodyView.Order> orders) {
    return orders.stream()
        .map(
            order ->
                Diagnosis.of(
                    "resharing of key " + order.key(),
                    order.blocked() ? Verdict.AWAY : Verdict.NOTE,
                    (order.blocked() ? "stands still, " : "is under way, ")
                        + order.text().replaceAll("\\p{C}", "?")))
        .toList();
  }

  /** A key with {@code unlock = arming} signs only while enough devices have their share open. */
  static List<Diagnosis> arming(LocksView locks, Ring ring) {
    return ring.keys().stream()
        .filter(key -> !key.deleted())
        .map(Ring.KeySet::name)
        .filter(key -> ring.policy().custody().unlock(key).equals(Custody.Storage.ARMING))
        .filter(key -> OpenShares.areTooFew(ring, locks, key))
        .map(
            key ->
                Diagnosis.of(
                    "locks of key " + key,
                    Verdict.AWAY,
                    "too few devices are armed to sign: run 'countersign key unlock %s'"
                        .formatted(key)))
        .toList();
  }

  static List<Diagnosis> copies(Ring ring) {
    return CopyState.best(ring).stream()
        .filter(copy -> !copy.whole())
        .map(
            copy ->
                Diagnosis.of(
                    copy.kind() + " of " + copy.party(),
                    copy.restorable() ? Verdict.NOTE : Verdict.AWAY,
                    "is %s; run 'countersign backup %s'".formatted(copy.text(), copy.party())))
        .toList();
  }
}
