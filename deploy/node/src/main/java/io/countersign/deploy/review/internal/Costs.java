package io.countersign.deploy.review.internal;

import io.countersign.coordinator.internal.survival.Risk;
import io.countersign.coordinator.internal.survival.Signs;
import io.countersign.coordinator.internal.survival.Survival;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.ContentKind;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.access.Roster;
import io.countersign.protocol.evidence.internal.change.AffectedKeys;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The warnings that go with a change. They decide nothing: {@link Survival} does. */
public final class Costs {
  private Costs() {}

  /**
   * The reserves of a key.
   *
   * @param staffed the devices that have the approvers for their quorum, less the threshold
   * @param needsOne true if the key would stop without some one approver
   */
  private record Reserves(int staffed, boolean needsOne) {
    static Reserves of(Configuration content, String name) {
      KeyRecord key = content.key(name).orElseThrow();
      Roster roster = Roster.of(content);
      List<RingRecord.AgentEntry> able = roster.able(name);
      List<String> devices = roster.devices(key);
      Map<String, Integer> dependent = new HashMap<>();
      int staffed = -key.threshold();
      for (String device : devices) {
        long spare = roster.at(device, able) - content.quorum(key, device);
        staffed += spare >= 0 ? 1 : 0;
        if (spare == 0) {
          able.stream()
              .filter(agent -> agent.device().equals(device))
              .forEach(agent -> dependent.merge(agent.name(), 1, Integer::sum));
        }
      }
      int most = dependent.values().stream().max(Integer::compare).orElse(0);
      return new Reserves(staffed, most > staffed);
    }
  }

  /** Judges by the records alone. */
  public static List<Loss> of(Ring ring, Configuration after) {
    return of(ring, after, Signs.NONE);
  }

  /** Returns the known losses, gravest first. */
  public static List<Loss> of(Ring ring, Configuration after, Signs signs) {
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
              .or(() -> stop(before, after, name))
              .or(() -> stranded(name, Survival.stranded(ring, after, name, signs)));
      if (grave.isPresent()) {
        losses.add(grave.get());
        continue;
      }
      Reserves had = Reserves.of(was, name);
      Reserves has = Reserves.of(is, name);
      if (had.staffed() > 0 && has.staffed() == 0) {
        lastDevice.add(name);
      } else if (has.staffed() >= 0 && !had.needsOne() && has.needsOne()) {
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
                "This deletes key %s of ring %s permanently: its devices destroy their shares, and it can never sign again.%s"
                    .formatted(name, ring.name(), certificates(entry.metadata()))));
      }
    }
    return losses;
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

  private static Optional<Loss> stop(Configuration before, Configuration after, String key) {
    if (Reserves.of(before, key).staffed() < 0 || Reserves.of(after, key).staffed() >= 0) {
      return Optional.empty();
    }
    String phrase = "stop %s from signing".formatted(KeyNames.of(key));
    return Optional.of(
        new Loss(
            Loss.Kind.APPROVERS,
            List.of(key),
            phrase,
            "This will %s, until 'countersign member add' gives its devices their quorums again."
                .formatted(phrase)));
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
