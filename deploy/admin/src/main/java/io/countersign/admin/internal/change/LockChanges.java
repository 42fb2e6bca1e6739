package io.countersign.admin.internal.change;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.coordinator.LocksView;
import io.countersign.coordinator.StatusView;
import io.countersign.deploy.review.internal.KeyNames;
import io.countersign.deploy.review.internal.LockCards;
import io.countersign.deploy.review.internal.LockLoss;
import io.countersign.deploy.review.internal.Loss;
import io.countersign.deploy.review.internal.Losses;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The effect of a change of cards on locked shares. A lock keeps its cards until it is next opened,
 * and only cards in force can open it, so a change can lose a key whose new quorum looks complete.
 */
public final class LockChanges {
  private LockChanges() {}

  /** Returns the next step, if the cards or quorum of a locked key change. */
  static List<String> reminders(Configuration before, Configuration after, List<Loss> losses) {
    List<String> keys =
        changed(before, after).stream()
            .map(KeyRecord::name)
            .filter(
                key ->
                    losses.stream().noneMatch(loss -> loss.losesKey() && loss.keys().contains(key)))
            .toList();
    if (keys.isEmpty()) {
      return List.of();
    }
    return List.of(
        "The locks of %s stay with the earlier cards until they are next opened. Until then, one more lost card can lose a key. So have people approve the unlock request that this command prints, or run 'countersign key unlock %s'."
            .formatted(KeyNames.of(keys), keys.size() == 1 ? keys.get(0) : "KEY"));
  }

  /**
   * Returns all that a change loses.
   *
   * @param losing the keys that may be lost
   * @throws AdminException if it loses another key, or may do so
   */
  public static List<Loss> losses(
      Ring ring,
      Configuration after,
      LocksView locks,
      List<StatusView.DeviceView> devices,
      Set<String> losing) {
    Configuration before = ring.configuration();
    List<Loss> losses =
        new ArrayList<>(Losses.of(ring, after, assess(before, after, locks, losing)));
    LossConsent.require(losses, losing);
    for (KeyRecord key : changed(before, after)) {
      if (losses.stream().noneMatch(loss -> loss.losesKey() && loss.keys().contains(key.name()))) {
        doubt(key, before, after, locks, devices).ifPresent(losses::add);
      }
    }
    losses.sort(Comparator.comparing(Loss::kind));
    return losses;
  }

  /** A revocation never waits for a device, although one that is down may be gone for good. */
  private static Optional<Loss> doubt(
      KeyRecord key,
      Configuration before,
      Configuration after,
      LocksView locks,
      List<StatusView.DeviceView> devices) {
    Map<String, LockCards> was = LockCards.of(before, key.name());
    List<String> unknown = new ArrayList<>();
    int known = 0;
    boolean cardLeaves = false;
    for (Map.Entry<String, LockCards> next : LockCards.of(after, key.name()).entrySet()) {
      String device = next.getKey();
      LockCards recorded = was.getOrDefault(device, next.getValue());
      cardLeaves |= !next.getValue().all().containsAll(recorded.all());
      if (reported(locks, key.name(), device).isEmpty() || !hasShare(devices, device, key)) {
        unknown.add(device);
      } else if (lock(locks, key.name(), device, recorded).within(next.getValue()).suffice(after)) {
        known++;
      }
    }
    return cardLeaves && known < key.threshold() && !unknown.isEmpty()
        ? Optional.of(Loss.ofDoubt(key.name(), unknown))
        : Optional.empty();
  }

  /** The lock of an old copy may open, and hold only an earlier share. */
  private static boolean hasShare(
      List<StatusView.DeviceView> devices, String device, KeyRecord key) {
    return devices.stream()
        .filter(view -> view.name().equals(device))
        .flatMap(view -> view.keys().stream())
        .anyMatch(label -> label.startsWith(key.name() + "/"));
  }

  /**
   * Returns the locked shares that a change loses, by the devices' reports.
   *
   * @param losing the keys that may be lost
   * @throws AdminException if another key would keep its approvers, but perhaps not its locks
   */
  static List<LockLoss> assess(
      Configuration before, Configuration after, LocksView locks, Set<String> losing) {
    for (KeyRecord key : changed(before, after)) {
      if (!losing.contains(key.name())) {
        requireOpenable(key, before, after, locks);
      }
    }
    return LockLoss.between(
        before, after, (key, device, inForce) -> lock(locks, key, device, inForce));
  }

  /**
   * Refuses a change after which a key would have its approvers, but too few locks that they open.
   */
  private static void requireOpenable(
      KeyRecord key, Configuration before, Configuration after, LocksView locks) {
    Map<String, LockCards> is = LockCards.of(after, key.name());
    int openable = 0;
    int remaining = 0;
    int staffed = 0;
    for (Map.Entry<String, LockCards> device : LockCards.of(before, key.name()).entrySet()) {
      LockCards lock = lock(locks, key.name(), device.getKey(), device.getValue());
      LockCards next = is.get(device.getKey());
      openable += lock.suffice(before) ? 1 : 0;
      if (next != null && next.suffice(after)) {
        staffed++;
        // A lock that is not reported may be stale, so any card may be one too many to lose.
        boolean doubtful =
            reported(locks, key.name(), device.getKey()).isEmpty()
                && device.getValue().all().stream()
                    .anyMatch(card -> !next.all().contains(card) && !isRevoked(after, card));
        remaining += !doubtful && lock.within(next).suffice(after) ? 1 : 0;
      }
    }
    if (Math.min(openable, staffed) >= key.threshold() && remaining < key.threshold()) {
      throw new AdminException(
          Reason.REFUSED,
          "this would lose key %s, because too few of the cards that lock its shares are known to stay in force: first start its devices, run 'countersign key unlock %s' and have that approved, then remove or replace one card at a time"
              .formatted(key.name(), key.name()));
    }
  }

  /** Returns the cards in force that a device's lock names; the record's if it has not reported. */
  private static LockCards lock(LocksView locks, String key, String device, LockCards recorded) {
    return reported(locks, key, device)
        .map(
            share ->
                new LockCards(
                    share.need(),
                    recorded.all().stream()
                        .filter(card -> share.agents().contains(card.name()))
                        .collect(Collectors.toSet())))
        .orElse(recorded);
  }

  private static Optional<LocksView.Share> reported(LocksView locks, String key, String device) {
    return locks.shares().stream()
        .filter(
            share -> share.key().equals(key) && share.device().equals(device) && share.need() > 0)
        .findAny();
  }

  private static boolean isRevoked(Configuration content, LockCards.Card card) {
    return content.record().agents().stream()
        .filter(agent -> agent.name().equals(card.name()))
        .anyMatch(
            agent ->
                agent.revoked()
                    || content.record().parties().stream()
                        .anyMatch(party -> party.revoked() && party.name().equals(agent.node())));
  }

  static List<KeyRecord> changed(Configuration before, Configuration after) {
    return after.keyRecords().stream()
        .filter(
            key ->
                before.policy().custody().isLocked(key.name())
                    && before.key(key.name()).isPresent())
        .filter(
            key ->
                !LockCards.of(before, key.name())
                    .entrySet()
                    .containsAll(LockCards.of(after, key.name()).entrySet()))
        .toList();
  }
}
