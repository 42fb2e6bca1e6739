package io.countersign.assessment.internal.cures;

import io.countersign.assessment.internal.Stage;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.facts.Shares;
import io.countersign.coordinator.LocksView;
import io.countersign.protocol.evidence.Delegations;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.access.UnlockHint;
import io.countersign.protocol.internal.unlock.Keepers;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Builds the steps that {@code status} advises for opening a key's locked shares. If too few
 * different people could answer, a role first gets another holder.
 */
public final class UnlockCure {
  private UnlockCure() {}

  public static List<Step> of(Shares shares, Ring.KeySet key, List<String> devices) {
    Step unlock = step(key, needsOwnCard(shares, key, devices));
    List<String> stuck = devices.stream().filter(one -> shares.lacksPeople(key, one)).toList();
    // The admin key signs the change of holders, so its other locks are opened first.
    if (stuck.isEmpty() || (Shares.isAdmin(key) && stuck.size() < devices.size())) {
      return List.of(unlock);
    }
    return List.of(handOverRole(shares, key, stuck.get(0)), unlock);
  }

  /** Returns the steps that make the locks of these nodes follow a change of cards. */
  public static List<Step> ofEarlierCards(Shares shares, List<String> nodes) {
    List<Step> steps = new ArrayList<>();
    for (Ring.KeySet key : shares.living()) {
      List<String> earlier = shares.lockedToEarlierCards(key);
      if (!Collections.disjoint(earlier, nodes)) {
        steps.addAll(of(shares, key, earlier));
      }
    }
    return steps.stream()
        .distinct()
        .sorted(Comparator.comparing(step -> step.stage() == Stage.UNLOCK))
        .toList();
  }

  /** Returns the step for a device that is yet to start, and so reports no lock. */
  static Step byRecord(Ring ring, Ring.KeySet key, String device) {
    Keepers keepers = Keepers.of(ring, key.name(), device);
    return step(key, UnlockAdvice.needsOwnCard(ring, key.name(), keepers.names(), keepers.need()));
  }

  private static Step step(Ring.KeySet key, boolean ownCard) {
    return Cures.run(
            "key unlock " + key.name(),
            ownCard ? List.of("--card", "CARD", "--connection", "CONNECTION") : List.of())
        .approvedBy("the approvers of key " + key.name())
        .in(Shares.isAdmin(key) ? Stage.ADMIN_KEY : Stage.UNLOCK);
  }

  private static boolean needsOwnCard(Shares shares, Ring.KeySet key, List<String> devices) {
    return devices.stream()
        .flatMap(device -> shares.lock(key, device).stream())
        .anyMatch(lock ->
            UnlockAdvice.needsOwnCard(shares.ring(), key.name(), lock.agents(), lock.need()));
  }

  /**
   * Returns the step that gives a role to a person, where neither counts towards the lock so far.
   */
  private static Step handOverRole(Shares shares, Ring.KeySet key, String device) {
    Delegations delegations = shares.ring().policy().delegations();
    LocksView.Share lock = shares.lock(key, device).orElseThrow();
    List<String> cards = lock.agents();
    int people = shares.distinct(cards, "");
    List<String> unneeded =
        shares.available(key, device).stream()
            .filter(name -> !cards.contains(name) && delegations.role(name).isEmpty())
            .filter(name -> shares.ring().policy().person(name).isPresent())
            .filter(name -> shares.distinct(cards, name) == people)
            .toList();
    Optional<String> role = UnlockHint.vacantRole(shares.ring(), cards, lock.need());
    return role.isEmpty() || unneeded.isEmpty()
        ? Step.byHand("add a person, and give them the role")
        : Step.run("member", "add-role", role.get(), "--holders", unneeded.get(0)).administered();
  }
}
