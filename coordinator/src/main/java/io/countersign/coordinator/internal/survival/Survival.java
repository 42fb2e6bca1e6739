package io.countersign.coordinator.internal.survival;

import io.countersign.coordinator.LocksView;
import io.countersign.coordinator.internal.survival.SurvivalEvidence.Sign;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.change.AffectedKeys;
import io.countersign.protocol.evidence.internal.custody.CustodyEffects;
import io.countersign.protocol.internal.unlock.Keepers;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Decides whether each key is proven to stay usable with the devices and cards that remain after a
 * ring change.
 *
 * <p>A key is checked if it loses a device or a card, or if its quorum, threshold, lock or owner
 * consent becomes stricter. It then needs t devices, each with its share and a quorum of cards. If
 * only cards are removed, it is also enough that each device concerned keeps a quorum. Evidence
 * from a party that is being removed is ignored, so that party can neither help nor hinder.
 */
public final class Survival {
  private final Ring ring;
  private final KeyRecord key;
  private final SurvivalEvidence signs;
  private final Seats before;
  private final Seats after;

  /**
   * True if the shares are yet to be dealt. Their receivers prove them then, and make new locks.
   */
  private final boolean dealt;

  private final List<String> leaving;

  /** The remaining devices that lose a card, or need more of their cards. */
  private final List<String> thinned;

  private Survival(
      Ring ring,
      Configuration from,
      Configuration to,
      String name,
      SurvivalEvidence signs,
      boolean dealt) {
    this.ring = ring;
    this.key = to.key(name).orElseThrow();
    this.signs = signs;
    this.dealt = dealt;
    this.before = new Seats(ring, from, name);
    this.after = new Seats(ring, to, name);
    this.leaving =
        before.devices().stream().filter(device -> !after.devices().contains(device)).toList();
    this.thinned =
        after.devices().stream()
            .filter(device -> !before.staysIn(after, device) || demandsMore(device))
            .toList();
  }

  /**
   * Returns a risk for each key that is not proven to survive the change, including any resharing
   * that the change orders.
   */
  public static List<Risk> risks(Ring ring, Configuration after, SurvivalEvidence signs) {
    return stages(ring, after, signs).values().stream()
        .flatMap(stages ->
            stages.stream()
                .flatMap(stage -> stage.risk().stream())
                .max(Comparator.comparing(Risk::certain))
                .stream())
        .toList();
  }

  /** Returns the keys from which a change takes a device or a card, or of which it demands more. */
  public static Set<String> affected(Ring ring, Configuration after) {
    return stages(ring, after, SurvivalEvidence.NONE).keySet();
  }

  /** Returns the remaining devices whose lock on a key nobody can open after a change. */
  public static List<String> stranded(
      Ring ring, Configuration after, String key, SurvivalEvidence signs) {
    Survival stage = immediateStage(ring, after, key, signs);
    return stage.thinned.stream()
        .filter(device ->
            stage.isLocked(device)
                && stage.couldServe(device)
                && !stage.hasQuorum(device, Sign.UNKNOWN))
        .toList();
  }

  private static Map<String, List<Survival>> stages(
      Ring ring, Configuration after, SurvivalEvidence signs) {
    Configuration before = ring.configuration();
    Map<String, List<Survival>> byKey = new TreeMap<>();
    for (KeyRecord key : AffectedKeys.of(before, after)) {
      String name = key.name();
      if (before.key(name).isEmpty()) {
        continue;
      }
      List<Survival> stages = new ArrayList<>(List.of(immediateStage(ring, after, name, signs)));
      if (after.policy().custody().reshare(name).isPresent()) {
        stages.add(
            new Survival(ring, reshared(before, name), reshared(after, name), name, signs, true));
      }
      stages.removeIf(stage -> !stage.losesDeviceOrRaisesThreshold() && stage.thinned.isEmpty());
      if (!stages.isEmpty()) {
        byKey.put(name, stages);
      }
    }
    return byKey;
  }

  private static Survival immediateStage(
      Ring ring, Configuration after, String key, SurvivalEvidence signs) {
    Configuration before = ring.configuration();
    boolean dealt =
        !before.key(key).map(KeyRecord::families).equals(after.key(key).map(KeyRecord::families));
    return new Survival(ring, before, after, key, signs, dealt);
  }

  private static Configuration reshared(Configuration content, String key) {
    return content
        .policy()
        .custody()
        .reshare(key)
        .map(order -> CustodyEffects.projected(content, order))
        .orElse(content);
  }

  private boolean losesDeviceOrRaisesThreshold() {
    return !leaving.isEmpty() || key.threshold() > before.threshold();
  }

  private boolean demandsMore(String device) {
    return (after.isLocked() && !before.isLocked())
        || (after.isSelfGoverned() && !before.isSelfGoverned())
        || (before.devices().contains(device) && after.quorum(device) > before.quorum(device));
  }

  private Optional<Risk> risk() {
    // A key that is lost already must not stand in the way of repairs.
    if (before.devices().stream().filter(this::couldServe).count() < before.threshold()
        || suffices(Sign.SHOWN)) {
      return Optional.empty();
    }
    List<String> empty = new ArrayList<>();
    List<String> unstaffed = new ArrayList<>();
    List<String> silent = new ArrayList<>();
    Set<String> unproven = new TreeSet<>();
    Set<String> destroyed = new TreeSet<>();
    for (String device : after.devices()) {
      if (share(device) == Sign.GONE) {
        empty.add(device);
      } else if (!hasQuorum(device, Sign.UNKNOWN)) {
        unstaffed.add(device);
        destroyed.addAll(cardsWith(device, Sign.GONE));
      } else {
        if (share(device) == Sign.UNKNOWN || hasUnknownLock(device)) {
          silent.add(device);
        }
        if (!hasQuorum(device, Sign.SHOWN)) {
          unproven.addAll(cardsWith(device, Sign.UNKNOWN));
        }
      }
    }
    return Optional.of(
        new Risk(
            key.name(),
            !suffices(Sign.UNKNOWN),
            clauses(empty, unstaffed, destroyed),
            silent,
            List.copyOf(unproven)));
  }

  private List<String> clauses(List<String> empty, List<String> unstaffed, Set<String> destroyed) {
    List<String> clauses = new ArrayList<>();
    if (after.devices().size() < key.threshold()) {
      clauses.add("too few of its devices remain to sign or to reshare");
    }
    empty.forEach(device -> clauses.add(device + " lacks its share"));
    destroyed.forEach(name -> clauses.add("the card of " + name + " is destroyed"));
    if (!unstaffed.isEmpty()) {
      clauses.add(
          "too few cards remain to %s at %s"
              .formatted(
                  isLocked(unstaffed.get(0)) ? "open its locks" : "approve",
                  String.join(", ", unstaffed)));
    }
    return clauses;
  }

  /** Returns true if the key survives on the shares and cards that have at least this sign. */
  private boolean suffices(Sign least) {
    return (!losesDeviceOrRaisesThreshold()
            && thinned.stream().allMatch(device -> hasQuorum(device, least)))
        || after.devices().stream()
                .filter(device -> share(device).isAtLeast(least) && hasQuorum(device, least))
                .count()
            >= key.threshold();
  }

  /**
   * Returns true if the device had enough cards for the key before the change. A missing share is
   * ignored, because a backup may bring it back.
   */
  private boolean couldServe(String device) {
    return !(before.isSelfGoverned() || isLocked(device))
        || before.count(openers(device), name -> true) >= openersNeeded(device);
  }

  private Sign share(String device) {
    if (dealt) {
      return Sign.SHOWN;
    }
    Sign reported = signs.share(key.name(), device);
    return reported == Sign.UNKNOWN && KeyEpochs.absent(ring, key.name()).contains(device)
        ? Sign.GONE
        : reported;
  }

  private boolean hasQuorum(String device, Sign least) {
    if (!needsCards(device)) {
      return true;
    }
    if (least == Sign.SHOWN && hasUnknownLock(device)) {
      return false;
    }
    Sign enough = acceptsQuorumsOfLeavingDevices(device) ? Sign.UNKNOWN : least;
    Predicate<String> counts = name -> card(name).isAtLeast(enough);
    return (!needsNewQuorum(device)
            || after.count(after.approvers(device), counts) >= after.quorum(device))
        && (!isLocked(device)
            || after.count(remainingOpeners(device), counts) >= openersNeeded(device));
  }

  /**
   * Returns true if every quorum of a leaving device is also a quorum of this one. The change then
   * makes no card more critical, so cards need no proof.
   */
  private boolean acceptsQuorumsOfLeavingDevices(String device) {
    List<String> usable = isLocked(device) ? remainingOpeners(device) : after.approvers(device);
    int need = Math.max(after.quorum(device), isLocked(device) ? openersNeeded(device) : 0);
    return thinned.isEmpty()
        && key.threshold() <= before.threshold()
        && leaving.stream()
            .allMatch(
                old -> usable.containsAll(before.approvers(old)) && need <= before.quorum(old));
  }

  /**
   * Returns true if the key depends on the device's present cards. Otherwise the admin key can give
   * it new approvers, whatever cards are lost.
   */
  private boolean needsCards(String device) {
    return needsNewQuorum(device) || isLocked(device);
  }

  /**
   * Returns true if the device needs a quorum of its approvers after the change: the key governs
   * itself, or a new lock will be made for those cards.
   */
  private boolean needsNewQuorum(String device) {
    return after.isSelfGoverned() || (after.isLocked() && (dealt || demandsMore(device)));
  }

  private boolean isLocked(String device) {
    return !dealt && (before.isLocked() || lock(device).isPresent());
  }

  private boolean hasUnknownLock(String device) {
    return isLocked(device) && (lock(device).isEmpty() || signs.outdated().contains(device));
  }

  private Optional<LocksView.Share> lock(String device) {
    return dealt || leaving.contains(device) ? Optional.empty() : signs.lock(key.name(), device);
  }

  /**
   * Returns the approvers before the change who can open the device's lock, or all if there is
   * none. A lock keeps its cards and quorum until it is next opened.
   */
  private List<String> openers(String device) {
    Optional<LocksView.Share> lock = lock(device);
    return before.approvers(device).stream()
        .filter(name ->
            lock.map(one -> one.agents().contains(name))
                .orElseGet(() -> !isLocked(device) || Keepers.card(ring, name).isPresent()))
        .toList();
  }

  private int openersNeeded(String device) {
    return lock(device).map(LocksView.Share::need).orElseGet(() -> before.quorum(device));
  }

  private List<String> remainingOpeners(String device) {
    return openers(device).stream()
        .filter(name -> after.approvers(device).contains(name) && !isNew(name))
        .toList();
  }

  private List<String> cardsWith(String device, Sign sign) {
    return after
        .people(
            isLocked(device) && !demandsMore(device)
                ? remainingOpeners(device)
                : after.approvers(device))
        .filter(name -> card(name) == sign)
        .toList();
  }

  /**
   * Returns the evidence for a card. A new card counts as shown, because it has signed its
   * enrolment.
   */
  private Sign card(String name) {
    return isNew(name) ? Sign.SHOWN : signs.cards().apply(name);
  }

  private boolean isNew(String name) {
    return !after.hasSameCard(before, name);
  }
}
