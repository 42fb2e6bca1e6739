package io.countersign.sheets.internal.changes;

import io.countersign.coordinator.internal.survival.Risk;
import io.countersign.coordinator.internal.survival.Survival;
import io.countersign.coordinator.internal.survival.SurvivalEvidence;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.ContentKind;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.change.AffectedKeys;
import io.countersign.protocol.evidence.internal.custody.RenewingBackups;
import io.countersign.sheets.internal.KeyNames;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Lists what a configuration change would lose, such as a key, a backup or the last spare device,
 * as warnings for its proposer and approvers. The warnings block nothing: {@link Survival} does.
 */
public final class Costs {
  private Costs() {}

  /** Judges by the records alone. */
  public static List<Loss> of(Ring ring, Configuration after) {
    return of(ring, after, SurvivalEvidence.NONE);
  }

  /** Returns the known losses, gravest first. */
  public static List<Loss> of(Ring ring, Configuration after, SurvivalEvidence signs) {
    List<Risk> risks = Survival.risks(ring, after, signs);
    Configuration before = ring.configuration();
    List<Loss> losses = deletions(ring, after);
    Configuration was = Resharings.done(before);
    Configuration is = Resharings.done(after);
    List<String> lastDevice = new ArrayList<>();
    List<String> lastApprover = new ArrayList<>();
    for (KeyRecord key : AffectedKeys.of(before, after)) {
      String name = key.name();
      if (before.key(name).isEmpty()) {
        continue;
      }
      Optional<Loss> grave =
          risks.stream()
              .filter(risk -> risk.certain() && risk.key().equals(name))
              .findAny()
              .map(Loss::of)
              .or(() -> stop(ring, after, name))
              .or(() -> stranded(name, Survival.stranded(ring, after, name, signs)));
      if (grave.isPresent()) {
        losses.add(grave.get());
        continue;
      }
      Reserves had = new Reserves(ring, was, name);
      Reserves has = new Reserves(ring, is, name);
      if (has.signs() && !has.hasSpareDevice() && had.hasSpareDevice()) {
        lastDevice.add(name);
      } else if (has.signs() && !has.hasSpareApprover() && had.hasSpareApprover()) {
        lastApprover.add(name);
      }
    }
    spare(lastDevice, "device", "one more device that fails stops signing").ifPresent(losses::add);
    spare(lastApprover, "approver", "one absence or lost card can stop signing")
        .ifPresent(losses::add);
    CopyLoss.between(before, after).ifPresent(losses::add);
    losses.sort(Comparator.comparing(Loss::kind));
    return losses;
  }

  private static List<Loss> deletions(Ring ring, Configuration after) {
    List<Loss> losses = new ArrayList<>();
    for (RingRecord.KeyEntry entry : after.record().keys()) {
      String name = entry.metadata().name();
      if (entry.deleted() && ring.key(name).filter(key -> !key.deleted()).isPresent()) {
        losses.add(
            new Loss(
                Loss.Kind.DELETION,
                List.of(name),
                "delete key %s for good".formatted(name),
                "This deletes key %s of ring %s permanently: its devices destroy their shares, and the ring never signs with it again.%s%s"
                    .formatted(
                        name, ring.name(), copies(ring, name), certificates(entry.metadata()))));
      }
    }
    return losses;
  }

  /** Returns a sentence on the shares that a deletion does not reach. */
  private static String copies(Ring ring, String name) {
    Ring.KeySet key = ring.key(name).orElseThrow();
    List<Ring.KeySet> epochs = new ArrayList<>(KeyEpochs.former(ring, key));
    epochs.add(key);
    List<String> devices =
        ring.policy().custody().copies().stream()
            .map(Custody.Copy::party)
            .distinct()
            .filter(party -> epochs.stream().anyMatch(epoch -> epoch.indexOf(party).isPresent()))
            .toList();
    boolean follows =
        ring.policy().custody().copies().stream()
            .anyMatch(copy -> RenewingBackups.follows(copy) && devices.contains(copy.party()));
    return " %s and disk images keep their shares, and those of %d devices can still sign: destroy them%s."
        .formatted(
            follows
                ? "Renewing backups and hot standbys lose the key within minutes. Append-only stores until they are pruned, single backups, cold standbys"
                : "Backups, standbys",
            key.record().threshold(),
            devices.isEmpty()
                ? ", if any exist"
                : " after making new backups of " + String.join(", ", devices));
  }

  private static String certificates(KeyRecord key) {
    if (key.signsAnything()) {
      return " If it is a CA, its certificates can never be revoked afterwards.";
    }
    return key.purposes().contains(ContentKind.X509.purpose())
        ? " Its certificates can never be revoked afterwards: first revoke them and publish a last CRL."
        : "";
  }

  private static Optional<Loss> stranded(String key, List<String> devices) {
    if (devices.isEmpty()) {
      return Optional.empty();
    }
    String phrase =
        "lose the share of %s at %s".formatted(KeyNames.of(key), String.join(", ", devices));
    return Optional.of(
        new Loss(
            Loss.Kind.SHARE,
            List.of(key),
            phrase,
            "This will %s: too few of its lock's cards stay in force. 'countersign device replace' restores the key's margin."
                .formatted(phrase)));
  }

  private static Optional<Loss> stop(Ring ring, Configuration after, String key) {
    Reserves left = new Reserves(ring, after, key);
    if (left.signs() || !new Reserves(ring, ring.configuration(), key).signs()) {
      return Optional.empty();
    }
    String phrase = "stop %s from signing".formatted(KeyNames.of(key));
    return Optional.of(
        new Loss(
            Loss.Kind.APPROVERS,
            List.of(key),
            phrase,
            "This will %s, until %s."
                .formatted(
                    phrase,
                    left.hasRequester()
                        ? "'countersign member add' gives its devices their quorums again"
                        : "'countersign member rights' gives a requester the right to it")));
  }

  private static Optional<Loss> spare(List<String> keys, String what, String effect) {
    if (keys.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new Loss(
            Loss.Kind.SPARE,
            keys,
            "leaves no spare " + what,
            "This leaves %s without a spare %s: %s.".formatted(KeyNames.of(keys), what, effect)));
  }
}
